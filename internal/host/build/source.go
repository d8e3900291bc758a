package build

// Source names a main package that runs as a node, in a process of its own.
type Source struct {
	Dir string // from which Package is resolved
	// Package is a folder, which is built in whatever module holds it; an import path that the module in Dir provides; or
	// an import path with a version, such as example.com/db/cmd/db@v1.2.3.
	Package       string
	Tags, LDFlags string
	Assertions    bool // see Request
	Debug         bool // see Request
}

// Node is the source of a main package that runs in lockstep.
type Node struct {
	Dir           string
	Files         []string // the files in Dir to compile; empty means the package
	Tags, LDFlags string   // as for go build
}

// Request returns the request that builds the node.
func (n Node) Request() Request {
	r := Request{Kind: Lockstep, Dir: n.Dir, Package: n.Files, Name: "node", Flags: Flags(n.Tags, n.LDFlags)}
	if len(n.Files) == 0 {
		r.Package = []string{"."}
	}
	return r
}
