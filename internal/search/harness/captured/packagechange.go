package captured

//lint:file-ignore SA1019 A lab's tests run without the Go toolchain, so only the parser can resolve names.

import (
	"cmp"
	"go/ast"
	"go/parser"
	"go/token"
	"regexp"
	"slices"
)

// Change is a place that changes a package variable, or the memory that one refers to.
type Change struct {
	Variable string
	At       token.Position
}

// PackageChange returns the first place in a file, outside init, that changes one of its package variables, or nil.
func PackageChange(name string) (*Change, error) {
	positions := token.NewFileSet()
	file, err := parser.ParseFile(positions, name, nil, 0)
	if err != nil {
		return nil, err
	}
	s := &sharing{
		positions: positions,
		file:      file,
		refers:    map[holder]string{},
		isNested:  map[string]bool{},
		parts:     map[part]bool{},
		structs:   map[part]bool{},
		notCopied: map[ast.Expr]bool{},
	}
	// A reference may be stored below the code that writes through it.
	for known := -1; known < len(s.refers)+len(s.parts) && s.change == nil; {
		known = len(s.refers) + len(s.parts)
		for _, declaration := range file.Decls {
			s.function, _ = declaration.(*ast.FuncDecl)
			s.replaced = map[holder]bool{}
			ast.Inspect(declaration, s.visit)
		}
	}
	return s.change, nil
}

// holder is something that can hold a reference: a variable, or the name of a field or of a function that returns one.
type holder struct {
	variable *ast.Object
	name     string
}

// part is a field of a package variable.
type part struct{ variable, field string }

// sharing follows references to package variables through a file, regardless of the order of its functions.
type sharing struct {
	positions *token.FileSet
	file      *ast.File
	function  *ast.FuncDecl     // the one being visited, or nil
	refers    map[holder]string // the package variable whose memory each holder may refer to
	replaced  map[holder]bool   // the function has given the holder another value, such as a clone
	isNested  map[string]bool   // the elements of this package variable are references too
	parts     map[part]bool     // the fields that are references
	structs   map[part]bool     // the fields that have fields of their own
	notCopied map[ast.Expr]bool // the expressions that are only assigned to, or of which a field is selected
	change    *Change
}

func (s *sharing) visit(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.ValueSpec:
		for i, value := range n.Values {
			s.store(n.Names[i], value)
		}
	case *ast.AssignStmt:
		for i, value := range n.Rhs {
			s.report(s.reached(refilled(value)), n)
			s.store(n.Lhs[i], value)
		}
		for _, target := range n.Lhs {
			s.notCopied[target] = true
			s.report(s.owner(target), n)
		}
	case *ast.IncDecStmt:
		s.report(s.owner(n.X), n)
	case *ast.RangeStmt:
		s.report(cmp.Or(s.owner(n.Key), s.owner(n.Value)), n)
		s.store(n.Value, &ast.IndexExpr{X: n.X})
	case *ast.SendStmt:
		s.report(s.reached(n.Chan), n)
	case *ast.KeyValueExpr:
		if field, ok := n.Key.(*ast.Ident); ok {
			s.hold(holder{name: field.Name}, s.target(n.Value))
		}
	case *ast.ReturnStmt:
		if s.function != nil && n.Results != nil {
			s.hold(holder{name: s.function.Name.Name}, s.target(n.Results[0]))
		}
	case *ast.CallExpr:
		s.call(n)
	case *ast.SelectorExpr:
		s.notCopied[n.X] = true
		if variable := s.owner(n); s.structs[part{variable, n.Sel.Name}] && !s.notCopied[n] {
			s.shareParts(variable)
		}
	case *ast.Ident:
		isUse := n.Obj != nil && n.Obj.Pos() != n.Pos()
		if isUse && !s.notCopied[n] {
			s.shareParts(s.owner(n))
		}
	}
	return true
}

func (s *sharing) report(variable string, at ast.Node) {
	inInit := s.function != nil && s.function.Recv == nil && s.function.Name.Name == "init"
	if variable != "" && !inInit && s.change == nil {
		s.change = &Change{variable, s.positions.Position(at.Pos())}
	}
}

func (s *sharing) hold(h holder, variable string) {
	if variable != "" {
		s.refers[h] = variable
	}
}

// held returns the package variable that a holder may refer to at the place being visited, or "".
func (s *sharing) held(h holder) string {
	if s.replaced[h] {
		return ""
	}
	return s.refers[h]
}

// store records what a variable or a field refers to once it has a value.
func (s *sharing) store(place, value ast.Expr) {
	var h holder
	switch place := place.(type) {
	case *ast.Ident:
		h.variable = place.Obj
	case *ast.SelectorExpr:
		h.name = place.Sel.Name
	}
	if h == (holder{}) {
		return
	}
	variable := s.target(value)
	s.hold(h, variable)
	if owner := s.owner(place); owner != "" {
		s.initialize(h, value, owner)
	} else {
		s.replaced[h] = variable == ""
	}
}

// shareParts records that a package variable, or a struct in it, may be copied. The copy's fields share its references.
func (s *sharing) shareParts(variable string) {
	for p := range s.parts {
		if p.variable == variable {
			s.hold(holder{name: p.field}, variable)
		}
	}
}

// initialize records the memory that copies of a package variable would share, such as that of a map.
func (s *sharing) initialize(h holder, value ast.Expr, variable string) {
	t := typeOf(value)
	switch {
	case !isReference(t):
	case h.variable != nil:
		s.hold(h, variable)
	default:
		s.parts[part{variable, h.name}] = true
	}
	switch t := t.(type) {
	case *ast.ArrayType:
		s.isNested[variable] = isReference(t.Elt)
	case *ast.MapType:
		s.isNested[variable] = isReference(t.Value)
	}
	literal, isLiteral := value.(*ast.CompositeLit)
	if !isLiteral {
		return
	}
	for _, element := range literal.Elts {
		if pair, ok := element.(*ast.KeyValueExpr); ok {
			if field, ok := pair.Key.(*ast.Ident); ok {
				s.structs[part{variable, h.name}] = !isReference(t)
				s.initialize(holder{name: field.Name}, pair.Value, variable)
			}
		}
	}
}

// refilled returns the slice x that append(x[:0], ...) overwrites, or nil for any other value. A longer prefix does not
// count, since append copies a slice that is full.
func refilled(value ast.Expr) ast.Expr {
	call, ok := value.(*ast.CallExpr)
	if !ok {
		return nil
	}
	if name, _ := callee(call); name != "append" || call.Args == nil {
		return nil
	}
	prefix, ok := call.Args[0].(*ast.SliceExpr)
	if !ok || prefix.Slice3 {
		return nil
	}
	if length, ok := prefix.High.(*ast.BasicLit); !ok || length.Value != "0" {
		return nil
	}
	return prefix.X
}

// typeOf returns the type of a value as far as its syntax shows it, or nil.
func typeOf(value ast.Expr) ast.Expr {
	switch value := value.(type) {
	case *ast.CompositeLit:
		return value.Type
	case *ast.UnaryExpr:
		if value.Op == token.AND {
			return &ast.StarExpr{}
		}
	case *ast.CallExpr:
		switch name, isLocal := value.Fun.(*ast.Ident); {
		case !isLocal:
		case name.Obj != nil:
			if f, ok := name.Obj.Decl.(*ast.FuncDecl); ok && f.Type.Results.NumFields() > 0 {
				return f.Type.Results.List[0].Type
			}
		case name.Name == "new":
			return &ast.StarExpr{}
		case name.Name == "make" && value.Args != nil:
			return value.Args[0]
		}
	}
	return nil
}

// owner returns the package variable that an assignment to an expression would change, or "".
func (s *sharing) owner(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		if e.Obj != nil && e.Obj.Kind == ast.Var && s.file.Scope.Lookup(e.Name) == e.Obj {
			return e.Name
		}
	case *ast.SelectorExpr:
		return cmp.Or(s.reached(e.X), s.promoted(e.Sel.Name))
	case *ast.IndexExpr:
		return s.reached(e.X)
	case *ast.StarExpr:
		return s.reached(e.X)
	case *ast.ParenExpr:
		return s.owner(e.X)
	}
	return ""
}

// reached returns the package variable that an expression is a part of or refers to, or "".
func (s *sharing) reached(e ast.Expr) string { return cmp.Or(s.owner(e), s.target(e)) }

// target returns the package variable whose memory the value of an expression may refer to, or "".
func (s *sharing) target(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		return s.held(holder{variable: e.Obj})
	case *ast.SelectorExpr:
		if variable := s.owner(e.X); s.parts[part{variable, e.Sel.Name}] {
			return variable
		}
		return cmp.Or(s.held(holder{name: e.Sel.Name}), s.target(e.X))
	case *ast.IndexExpr:
		if variable := s.reached(e.X); s.isNested[variable] {
			return variable
		}
	case *ast.UnaryExpr:
		if e.Op == token.AND {
			return s.owner(e.X)
		}
	case *ast.SliceExpr:
		return s.reached(e.X)
	case *ast.ParenExpr:
		return s.target(e.X)
	case *ast.CallExpr:
		name, _ := callee(e)
		return s.refers[holder{name: name}]
	}
	return ""
}

// promoted returns the package variable that has a field, if some struct embeds a pointer to that variable.
func (s *sharing) promoted(field string) (variable string) {
	ast.Inspect(s.file, func(n ast.Node) bool {
		embedded, isType := n.(*ast.TypeSpec)
		if isType && hasField(embedded.Type, field) {
			variable = cmp.Or(variable, s.refers[holder{name: embedded.Name.Name}])
		}
		_, isFunction := n.(*ast.FuncDecl)
		return !isType && !isFunction
	})
	return variable
}

func hasField(t ast.Expr, name string) bool {
	if record, ok := t.(*ast.StructType); ok {
		for _, field := range names(record.Fields) {
			if field.Name == name {
				return true
			}
		}
	}
	return false
}

// mutating matches the functions and methods of the standard library that change their first argument or their receiver.
var mutating = regexp.MustCompile(`^(clear|copy|delete|Do|Put|Sort(Func|StableFunc)?|Reverse|` +
	`(Add|CompareAnd|Copy|Delete|Insert|LoadOr|LoadAnd|Push|Store|Swap|Write).*)$`)

// call passes references to a function of the file, and reports a known change by any other.
func (s *sharing) call(call *ast.CallExpr) {
	name, receiver := callee(call)
	isOwn := false
	for _, declaration := range s.file.Decls {
		if f, ok := declaration.(*ast.FuncDecl); ok && f.Name.Name == name && (f.Recv == nil) == (receiver == nil) {
			isOwn = true
			s.pass(f, receiver, call.Args)
		}
	}
	isAtomic := func(i *ast.ImportSpec) bool { return i.Path.Value == `"sync/atomic"` }
	addsToTime := name == "Add" && !slices.ContainsFunc(s.file.Imports, isAtomic)
	if isOwn || addsToTime || !mutating.MatchString(name) {
		return
	}
	qualifier, isName := receiver.(*ast.Ident)
	isFunction := receiver == nil || isName && qualifier.Obj == nil // the parser does not resolve the names of packages
	switch {
	case !isFunction:
		s.report(s.reached(receiver), call)
	case call.Args != nil:
		s.report(s.reached(call.Args[0]), call)
	}
}

func (s *sharing) pass(f *ast.FuncDecl, receiver ast.Expr, arguments []ast.Expr) {
	for _, name := range names(f.Recv) {
		s.store(name, receiver)
		s.shareParts(s.owner(receiver))
		if isReference(f.Recv.List[0].Type) { // the call may take the address
			s.hold(holder{variable: name.Obj}, s.owner(receiver))
		}
	}
	parameters := names(f.Type.Params)
	for i := range min(len(parameters), len(arguments)) {
		s.store(parameters[i], arguments[i])
	}
}

// callee returns the name of the function that a call calls, and its receiver or package, if any.
func callee(call *ast.CallExpr) (name string, receiver ast.Expr) {
	switch f := call.Fun.(type) {
	case *ast.Ident:
		return f.Name, nil
	case *ast.SelectorExpr:
		return f.Sel.Name, f.X
	}
	return "", nil
}

func names(fields *ast.FieldList) (all []*ast.Ident) {
	if fields != nil {
		for _, field := range fields.List {
			all = append(all, field.Names...)
		}
	}
	return all
}
