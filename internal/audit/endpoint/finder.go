package endpoint

import "strings"

// Step 3 (see the package comment) merges the names at a path position if there are more than this many.
const (
	namesAnywhere    = 200 // applied as requests are added, to bound memory use
	namesAfterPlural = 20  // after a word ending in "s"; applied in Finish, when that word can no longer be merged
)

// maxSuspect is the maximum number of distinct suspect requests (possibly from scanners) to remember. They're kept
// because a later request may show that their endpoint exists.
const maxSuspect = 10_000

// Finder groups requests by endpoint. It keeps one row of type R per endpoint, in which the caller accumulates totals.
type Finder[R any] struct {
	merge   func(into, from *R)
	maxRows int

	root        node[R]
	rows, nodes int // row and node counts for the whole tree

	suspect         map[suspectRequest]*R // suspect requests whose endpoint didn't exist when they were added
	unknown         *R                    // requests that didn't fit in suspect or have no path
	suspectOverflow bool                  // true if a request didn't fit in suspect
}

// node represents a path in the tree. Its children are keyed by the next segment.
type node[R any] struct {
	rows     []methodRow[R]
	children map[segment]*node[R]
	names    int  // number of children that are names
	isMerged bool // true if the children have been merged into {name}
}

type methodRow[R any] struct {
	method string
	row    *R
}

// suspectRequest is the method and normalized path of a request that may have come from a scanner.
type suspectRequest struct {
	method string
	path   path
}

// NewFinder returns a Finder that holds up to maxRows endpoints. It calls merge when two rows turn out to belong to the
// same endpoint.
func NewFinder[R any](maxRows int, merge func(into, from *R)) *Finder[R] {
	return &Finder[R]{merge: merge, maxRows: maxRows, suspect: map[suspectRequest]*R{}}
}

// Row returns the row for r, or nil if it needs a new row and the Finder is full. The row is valid until the next call.
// isSuspect means that the path might not exist, for example because the response was a 404.
func (f *Finder[R]) Row(r Request, isSuspect bool) *R {
	if r.Path == "" {
		return f.unknownRow()
	}

	var p path
	p.read(r)
	if row := f.find(r.Method, &p); row != nil {
		return row
	}
	if isSuspect && !p.isLiteral {
		return f.suspectRow(r.Method, &p)
	}

	// A deep path needs one node per segment, so limit the nodes too.
	if f.rows >= f.maxRows || f.nodes >= 2*f.maxRows {
		return nil
	}
	return f.insert(r.Method, &p)
}

// find returns the row of an endpoint, or nil if it doesn't exist.
func (f *Finder[R]) find(method string, p *path) *R {
	n := &f.root
	for _, s := range p.segments() {
		if n = n.children[n.key(s)]; n == nil {
			return nil
		}
	}
	return n.row(method)
}

// insert creates an endpoint and returns its row.
func (f *Finder[R]) insert(method string, p *path) *R {
	n := &f.root
	for _, s := range p.segments() {
		if n.children[n.key(s)] == nil {
			f.nodes++
			f.attach(n, s.clone(), &node[R]{})
		}
		n = n.children[n.key(s)] // recompute the key, since attach may have merged the names
	}

	if n.row(method) == nil { // a merge may already have moved a row here
		f.rows++
		n.rows = append(n.rows, methodRow[R]{strings.Clone(method), new(R)})
	}
	return n.row(method)
}

// attach adds child to parent, merging it into any existing child with the same key.
func (f *Finder[R]) attach(parent *node[R], s segment, child *node[R]) {
	s = parent.key(s)
	if existing := parent.children[s]; existing != nil {
		f.join(existing, child)
		return
	}

	if parent.children == nil {
		parent.children = map[segment]*node[R]{}
	}
	parent.children[s] = child
	if !parent.isMerged && s.isName() {
		parent.names++
	}
	if parent.names > namesAnywhere {
		f.mergeNames(parent)
	}
}

// join moves all rows and children from one node into another.
func (f *Finder[R]) join(into, from *node[R]) {
	f.nodes--
	for _, m := range from.rows {
		if row := into.row(m.method); row != nil {
			f.merge(row, m.row)
			f.rows--
		} else {
			into.rows = append(into.rows, m)
		}
	}

	if from.isMerged && !into.isMerged {
		f.mergeNames(into)
	}
	for s, child := range from.children {
		f.attach(into, s, child)
	}
}

// mergeNames merges a node's children into {name}, except for fixed segments. This is step 3.
func (f *Finder[R]) mergeNames(n *node[R]) {
	children := n.children
	*n = node[R]{rows: n.rows, isMerged: true}
	for s, child := range children {
		f.attach(n, s, child)
	}
}

// suspectRow returns a temporary row, which Finish merges once all endpoints are known.
func (f *Finder[R]) suspectRow(method string, p *path) *R {
	if row := f.suspect[suspectRequest{method, *p}]; row != nil {
		return row
	}
	if len(f.suspect) >= maxSuspect {
		f.suspectOverflow = true
		return f.unknownRow()
	}

	for i, s := range p.segments() {
		p.all[i] = s.clone()
	}
	row := new(R)
	f.suspect[suspectRequest{strings.Clone(method), *p}] = row
	return row
}

func (f *Finder[R]) unknownRow() *R {
	if f.unknown == nil {
		f.unknown = new(R)
	}
	return f.unknown
}

// Found is the result of a Finder.
type Found[R any] struct {
	Rows    map[string]*R // rows by endpoint name, like GET /orders/{id}
	Unknown *R            // the requests that belong to no endpoint; nil if there are none

	// UnknownIsVague is true if there were too many suspect paths to track. Unknown may then include requests that
	// belong to an endpoint.
	UnknownIsVague bool
}

// Finish applies steps 3 and 4 and returns the result. The Finder must not be used afterward.
func (f *Finder[R]) Finish() Found[R] {
	f.mergeAfterPlurals(&f.root)

	for d, from := range f.suspect {
		into := f.find(d.method, &d.path)
		if into == nil {
			into = f.unknownRow()
		}
		f.merge(into, from)
	}

	found := Found[R]{Rows: make(map[string]*R, f.rows), Unknown: f.unknown, UnknownIsVague: f.suspectOverflow}
	f.collect(&f.root, "", found.Rows)
	return found
}

// mergeAfterPlurals merges the names that follow a plural or a {name}. It works top-down, because merging nodes also
// combines their children, which may then be numerous enough to merge too.
func (f *Finder[R]) mergeAfterPlurals(n *node[R]) {
	for s, child := range n.children {
		isPlural := strings.HasSuffix(s.stem, "s")
		hasManyNames := isPlural && child.names > namesAfterPlural
		mayHaveNames := isPlural || s.stem == anyName // a name can follow a name, as in /repos/acme/web

		if hasManyNames || (mayHaveNames && child.namesAreAlike()) {
			f.mergeNames(child)
		}
		f.mergeAfterPlurals(child)
	}
}

// collect adds the rows in n's subtree to the all map, merging rows that have the same name. Two nodes produce the same
// name if a segment matched a route literal in one of them but not in the other.
func (f *Finder[R]) collect(n *node[R], path string, all map[string]*R) {
	for _, m := range n.rows {
		name := m.method + " /" + strings.TrimPrefix(path, "/")
		if row := all[name]; row != nil {
			f.merge(row, m.row)
		} else {
			all[name] = m.row
		}
	}

	for s, child := range n.children {
		f.collect(child, path+"/"+s.stem+s.ending, all)
	}
}

// key returns the key for s in n.children.
func (n *node[R]) key(s segment) segment {
	if n.isMerged {
		return s.merged()
	}
	return s
}

func (n *node[R]) row(method string) *R {
	for _, m := range n.rows {
		if m.method == method {
			return m.row
		}
	}
	return nil
}

// clone copies the segment's strings so that it doesn't keep the whole event in memory.
func (s segment) clone() segment {
	return segment{strings.Clone(s.stem), strings.Clone(s.ending), s.isFixed}
}
