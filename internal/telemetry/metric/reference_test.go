package metric

import (
	"bytes"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/project-locks/gateway/internal/testkit/refpage"
)

// metricGroups lists the tables in metrics.md. A metric goes in the first group with a prefix that matches its name,
// ignoring the leading gateway_.
var metricGroups = []struct{ title, prefixes string }{
	{"Streams", "route_stream open_streams"},
	{"Quotas and usage", "quota_ caller_ project_quota_ project_usage_ route_estimated_ usage_"},
	{"Requests", "request projects_shut_out routes_failing connections"},
	{"Routes and instances", "route_ upstream_ overhead_"},
	{"Locks and jobs", "lease_ lock_ waiting_ job project_leases project_jobs"},
	{"Store", "store_ rate_limit_store_"},
	{"PostgreSQL", "postgres_"},
	{"Redis", "redis_"},
	{"Forwarding", "forward_"},
	{"Audit", "audit_"},
	{"Key sets", "jwks_ issuer"},
	{"Registry", "registry_"},
	{"Files and version", "build_ policy_ keys_ certificate_ secret_ old_secret_"},
}

// The page is generated from source because a gateway exports many metrics only with certain stores, settings or
// traffic. TestMetrics_AreDocumented in e2e/ compares the page with a running gateway.
func TestReference_Metrics(t *testing.T) {
	declared := declaredMetrics(t)
	slices.SortFunc(declared, func(a, b declaration) int { return strings.Compare(a.name, b.name) })

	rows := map[string][][]string{}
	for _, m := range declared {
		if m.help == "" {
			t.Errorf("the help text of %s can't be found: declare the metric like its neighbors", m.name)
		}
		if strings.HasPrefix(m.name, "gateway_forward_slot") {
			m.labels = append(m.labels, "kind") // added when they're registered
		}
		slices.Sort(m.labels)

		group := groupOf(t, m.name)
		rows[group] = append(rows[group], []string{refpage.Code(m.name), refpage.Code(m.labels...), refpage.Text(m.help)})
	}

	tables := map[string]string{}
	for group, metrics := range rows {
		tables[group] = refpage.Table(slices.Insert(metrics, 0, []string{"Metric", "Labels", "Meaning"}))
	}
	refpage.Check(t, "metrics.md", tables)
}

func groupOf(t *testing.T, name string) (title string) {
	t.Helper()
	for _, group := range metricGroups {
		for start := range strings.FieldsSeq(group.prefixes) {
			if strings.HasPrefix(name, "gateway_"+start) {
				return group.title
			}
		}
	}
	t.Fatalf("%s: add it to metricGroups", name)
	return ""
}

type declaration struct {
	name, help string
	labels     []string
}

// declaredMetrics returns the metrics declared in the packages that a gateway can include.
func declaredMetrics(t *testing.T) (all []declaration) {
	t.Helper()
	repository := os.DirFS(refpage.Root(t))
	visit := func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}

		source, err := fs.ReadFile(repository, path)
		if err != nil || !bytes.Contains(source, []byte(`"gateway_`)) {
			return err
		}

		file, err := parser.ParseFile(token.NewFileSet(), path, source, 0)
		if err == nil {
			all = append(all, metricsIn(file)...)
		}
		return err
	}

	for _, dir := range []string{"internal", "lockcore", "middleware"} {
		if err := fs.WalkDir(repository, dir, visit); err != nil {
			t.Fatal(err)
		}
	}
	return all
}

var (
	constructor = regexp.MustCompile(`^(NewDesc|(New)?(Counter|Gauge|Histogram)(Vec|Func)?)$`)

	// fileGroups lists the name arguments passed to telemetry.NewFiles, which become part of the metric names.
	fileGroups = []string{"certificate", "keys"}
)

// metricsIn finds the calls that create a metric. The name and help text are the first two arguments or are in an options struct.
func metricsIn(file *ast.File) (all []declaration) {
	values := scope{}
	for node := range ast.Preorder(file) {
		values.record(node)

		call, isCall := node.(*ast.CallExpr)
		if !isCall {
			continue
		}
		function, isSelector := call.Fun.(*ast.SelectorExpr)
		if !isSelector || !constructor.MatchString(function.Sel.Name) {
			continue
		}

		m := values.declaration(call.Args)
		if !strings.Contains(m.name, "{name}") {
			all = append(all, m)
			continue
		}
		for _, group := range fileGroups {
			all = append(all, declaration{name: strings.ReplaceAll(m.name, "{name}", group), help: strings.ReplaceAll(m.help, "{name}", group)})
		}
	}
	return all
}

// scope maps each identifier to the expression in its most recent declaration.
type scope map[string]ast.Expr

func (s scope) record(node ast.Node) {
	switch n := node.(type) {
	case *ast.ValueSpec:
		if len(n.Values) > 0 {
			s[n.Names[0].Name] = n.Values[0]
		}
	case *ast.AssignStmt:
		if name, isName := n.Lhs[0].(*ast.Ident); isName && n.Tok == token.DEFINE {
			s[name.Name] = n.Rhs[0]
		}
	}
}

func (s scope) declaration(arguments []ast.Expr) (m declaration) {
	for _, argument := range arguments[1:] {
		for _, label := range s.elements(argument) {
			m.labels = append(m.labels, s.text(label))
		}
	}

	options := s.fields(arguments[0])
	if len(options) == 0 {
		m.name = s.text(arguments[0])
		m.help = s.text(arguments[1])
		return m
	}

	m.name = s.text(options["{Name}"])
	m.help = s.text(options["{Help}"])
	for label := range s.fields(options["{ConstLabels}"]) {
		m.labels = append(m.labels, label)
	}
	return m
}

// text evaluates a string expression. An unknown identifier evaluates to its name in braces.
func (s scope) text(expression ast.Expr) string {
	switch e := expression.(type) {
	case *ast.BasicLit:
		text, _ := strconv.Unquote(e.Value) // anything but a string gives ""
		return text
	case *ast.BinaryExpr:
		return s.text(e.X) + s.text(e.Y)
	case *ast.Ident:
		if value, isKnown := s[e.Name]; isKnown {
			return s.text(value)
		}
		return "{" + e.Name + "}"
	}
	return ""
}

// elements returns the elements of a slice, map or struct literal.
func (s scope) elements(expression ast.Expr) []ast.Expr {
	if name, isName := expression.(*ast.Ident); isName {
		expression = s[name.Name]
	}
	if literal, isLiteral := expression.(*ast.CompositeLit); isLiteral {
		return literal.Elts
	}
	return nil
}

// fields returns the elements of a map or struct literal, indexed by the text of their keys.
func (s scope) fields(expression ast.Expr) map[string]ast.Expr {
	fields := map[string]ast.Expr{}
	for _, element := range s.elements(expression) {
		if pair, isPair := element.(*ast.KeyValueExpr); isPair {
			fields[s.text(pair.Key)] = pair.Value
		}
	}
	return fields
}
