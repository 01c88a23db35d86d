package endpoint

import "strings"

// The third step merges the names at a place if there are more than this many.
const (
	namesAnywhere    = 200 // applies while requests are added, which bounds the memory
	namesAfterPlural = 20  // after a word that ends in "s"; applies at the end, when the word before the place is final
)

// maxSuspect is the number of different doubtful requests that can wait for their endpoint to appear.
const maxSuspect = 10_000

// Finder groups requests by endpoint. It keeps a row of type R for each, in which the caller adds up the requests.
type Finder[R any] struct {
	merge   func(into, from *R)
	maxRows int

	root        node[R]
	rows, nodes int // numbers of rows and of nodes in the tree

	suspect         map[suspectRequest]*R // requests of the fourth step whose endpoint didn't exist when they came
	unknown         *R                    // such requests that got no place in doubtful, and those without a path
	suspectOverflow bool                  // true if doubtful was full
}

// node is a path, and the place for the segment after it.
type node[R any] struct {
	rows     []methodRow[R]
	children map[segment]*node[R]
	names    int  // number of children that are names
	isMerged bool // true if the third step applies to the children
}

type methodRow[R any] struct {
	method string
	row    *R
}

// suspectRequest is a doubtful request after the first two steps.
type suspectRequest struct {
	method string
	path   path
}

// NewFinder returns a Finder with space for maxRows endpoints. It calls merge when two rows turn out to be one endpoint.
func NewFinder[R any](maxRows int, merge func(into, from *R)) *Finder[R] {
	return &Finder[R]{merge: merge, maxRows: maxRows, suspect: map[suspectRequest]*R{}}
}

// Row returns the row for a request, or nil if there is no space for another. The row is valid until the next call.
// A request is doubtful if its path may not exist, as after a 404.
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

	// A deep path needs a node for each segment, so those are limited too.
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

// insert makes an endpoint, and returns its row.
func (f *Finder[R]) insert(method string, p *path) *R {
	n := &f.root
	for _, s := range p.segments() {
		if n.children[n.key(s)] == nil {
			f.nodes++
			f.attach(n, s.clone(), &node[R]{})
		}
		n = n.children[n.key(s)] // the key changes if that name was one too many
	}

	if n.row(method) == nil { // merging may have brought one here
		f.rows++
		n.rows = append(n.rows, methodRow[R]{strings.Clone(method), new(R)})
	}
	return n.row(method)
}

// attach adds a child to a node. If the node has that child already, the two become one.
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

// join moves everything that one node has to another.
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

// mergeNames applies the third step to the children of a node.
func (f *Finder[R]) mergeNames(n *node[R]) {
	children := n.children
	*n = node[R]{rows: n.rows, isMerged: true}
	for s, child := range children {
		f.attach(n, s, child)
	}
}

// suspectRow returns a row that waits until all endpoints are known.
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
	Rows    map[string]*R // the rows by their endpoint's name, like GET /orders/{id}
	Unknown *R            // the requests that belong to no endpoint; nil if there are none

	// UnknownIsVague is true if there were too many doubtful paths to keep. Unknown may then have requests of an endpoint.
	UnknownIsVague bool
}

// Finish applies the last two steps. Afterwards, the Finder can't be used.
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

// mergeAfterPlurals goes from the root down, because merging a place brings the names below it together.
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

// collect adds the rows at a node and below it to all. Two nodes have the same path if only one's route spells it out.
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

// key returns the key of the child that has a segment.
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

// clone copies the segment's texts, so that keeping it doesn't keep the whole event.
func (s segment) clone() segment {
	return segment{strings.Clone(s.stem), strings.Clone(s.ending), s.isFixed}
}
