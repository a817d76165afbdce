package main

import (
	"cmp"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"path/filepath"
	"reflect"
	"regexp"
	"strconv"
	"strings"
)

// source indexes the declarations under grid. Go names are qualified by their package.
type source struct {
	types     map[string]string // the doc comment of each type
	fields    map[string]string // the comment of each field, keyed by type and field
	isField   map[string]bool   // the set of field names, not qualified by their struct
	ops       map[string]string // the doc comment of each operation, keyed by its name
	jsonNames map[string]string // JSON API names of request types and enum values
	constants map[string]ast.Expr
	variables map[string]string // the variable that declares each operation, keyed by its name
	// funcs holds the doc comment of each hand-written function and method, keyed in lower case.
	funcs      map[string]string
	directives map[string]map[string]string // the options of each type's codec:generate line
	// wires holds the words of each wire directive, keyed by its type, or by formatKey.
	wires map[string][]string
	// counterparts holds the replies to each type of request, and the requests of each reply.
	counterparts map[reflect.Type][]reflect.Type
}

func readSource(root string) (*source, error) {
	s := &source{types: map[string]string{}, fields: map[string]string{}, ops: map[string]string{},
		isField: map[string]bool{}, constants: map[string]ast.Expr{},
		jsonNames: map[string]string{}, variables: map[string]string{}, funcs: map[string]string{},
		directives: map[string]map[string]string{}, wires: map[string][]string{},
		counterparts: map[reflect.Type][]reflect.Type{}}
	root = filepath.Join(root, "grid")
	err := filepath.WalkDir(root, func(p string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(p, ".go") || strings.HasSuffix(p, "_test.go") ||
			strings.HasSuffix(p, "codec_gen.go") {
			return err
		}
		f, err := parser.ParseFile(token.NewFileSet(), p, nil, parser.ParseComments)
		if err != nil {
			return err
		}
		for _, d := range f.Decls {
			switch d := d.(type) {
			case *ast.GenDecl:
				s.add(f.Name.Name+".", d)
			case *ast.FuncDecl:
				s.addFunc(f.Name.Name+".", d)
			}
		}
		return nil
	})
	return s, err
}

func (s *source) add(pkg string, d *ast.GenDecl) {
	var alone string // the declaration's doc comment, unless it is a parenthesized group
	if !d.Lparen.IsValid() {
		alone = d.Doc.Text()
	}
	for _, spec := range d.Specs {
		switch spec := spec.(type) {
		case *ast.TypeSpec:
			s.types[pkg+spec.Name.Name] = cmp.Or(spec.Doc.Text(), alone)
			s.addWire(pkg+spec.Name.Name, cmp.Or(spec.Doc, d.Doc))
			if t, is := spec.Type.(*ast.StructType); is {
				s.addFields(pkg, spec.Name.Name, t)
				s.addDirective(pkg+spec.Name.Name, cmp.Or(spec.Doc, d.Doc, new(ast.CommentGroup)))
			}
		case *ast.ValueSpec:
			for i, value := range spec.Values {
				if d.Tok == token.CONST {
					s.constants[pkg+spec.Names[i].Name] = value
				} else {
					s.addOp(value, pkg, spec.Names[i].Name, cmp.Or(spec.Doc.Text(), alone))
				}
			}
		}
	}
}

// undocumented stands for a function's missing doc comment.
const undocumented = "undocumented"

func (s *source) addFunc(pkg string, d *ast.FuncDecl) {
	s.addWire(formatKey(pkg+formatPrefix.ReplaceAllString(d.Name.Name, "")), d.Doc)
	if d.Recv != nil {
		pkg += strings.TrimPrefix(types.ExprString(d.Recv.List[0].Type), "*") + "."
	}
	text := strings.Join(strings.Fields(strings.TrimPrefix(d.Doc.Text(), d.Name.Name)), " ")
	s.funcs[strings.ToLower(pkg+d.Name.Name)] = cmp.Or(capitalize(text), undocumented)
}

var formatPrefix = regexp.MustCompile(`^([aA]ppend|read)`)

func formatKey(name string) string { return "format " + strings.ToLower(name) }

func (s *source) addWire(name string, doc *ast.CommentGroup) {
	for _, c := range cmp.Or(doc, new(ast.CommentGroup)).List {
		if words, is := strings.CutPrefix(c.Text, wireDirective); is {
			s.wires[name] = append(s.wires[name], strings.Fields(words)...)
		}
	}
}

func (s *source) addDirective(name string, doc *ast.CommentGroup) {
	s.directives[name] = map[string]string{}
	for _, c := range doc.List {
		if options, is := strings.CutPrefix(c.Text, "//codec:generate "); is {
			for option := range strings.FieldsSeq(options) {
				key, value, _ := strings.Cut(option, "=")
				s.directives[name][key] = value
			}
		}
	}
}

func (s *source) addFields(pkg, of string, t *ast.StructType) {
	for _, f := range t.Fields.List {
		for _, name := range f.Names {
			s.isField[pkg+name.Name] = true
			s.fields[pkg+of+"."+name.Name] = f.Doc.Text() + f.Comment.Text()
		}
	}
}

// declaresOp matches an operation's literal, or a call that builds one from its kind and name.
var declaresOp = regexp.MustCompile(`^(grid\.Operation\[|\w+\(Kind\w+, ")`)

// addOp records the doc comment of a variable that may declare an operation. The operation's name
// is one of the string literals in the variable's value, so the comment is stored under each of
// them.
func (s *source) addOp(value ast.Expr, pkg, variable, comment string) {
	if !declaresOp.MatchString(types.ExprString(value)) {
		return
	}
	ast.Inspect(value, func(n ast.Node) bool {
		if text, is := n.(*ast.BasicLit); is && text.Kind == token.STRING {
			name, _ := strconv.Unquote(text.Value)
			s.variables[name] = pkg + variable
			if rest, begins := strings.CutPrefix(comment, variable+" "); begins {
				s.ops[name] = rest
			}
		}
		return true
	})
}

// number evaluates the named Go constant. The constant's expression may contain only numeric
// literals and other constants that number can evaluate.
func (s *source) number(pkg, name string) (string, bool) {
	if other, rest, is := strings.Cut(name, "."); is {
		pkg, name = other+".", rest
	}
	e := s.constants[pkg+name]
	if e == nil {
		return "", false
	}
	text := goName.ReplaceAllStringFunc(types.ExprString(e), func(name string) string {
		value, _ := s.number(pkg, name)
		return "(" + value + ")"
	})
	v, err := types.Eval(token.NewFileSet(), nil, token.NoPos, text)
	if err != nil || v.Value == nil {
		return "", false
	}
	return v.Value.String(), true
}
