package lint_test

import (
	"fmt"
	"go/ast"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

const module = "github.com/thronggrid/throng/"

// layers maps each top-level folder to the other folders that it may import. Dependencies point inward, to grid.
var layers = map[string][]string{
	"grid":    {},
	"durable": {"grid"},
	"shard":   {"grid", "durable"},
	"netio":   {"grid"},
	"lua":     {"grid"},
	"js":      {"grid"},
	"golang":  {"grid", "netio/nakama/protobuf"},
	"bench":   {"grid", "netio/client", "netio/wire"},
	"cmd":     {"grid", "durable", "shard", "netio", "lua", "js", "golang", "bench"},
	"docs":    {"grid", "netio/client"}, // the example programs in docs use the SDK
}

func checkLayers(t *tree) []finding {
	var out []finding
	for _, s := range t.goFiles() {
		folder, _, _ := strings.Cut(s.path, "/")
		for _, imp := range s.ast.Imports {
			to, ok := strings.CutPrefix(importPath(imp), module)
			if testSupport.MatchString(to) && !s.isTest() && !strings.HasPrefix(s.path, "cmd/internal/gen/") {
				out = append(out, finding{t.at(imp), "only tests may import " + to})
				continue
			}
			if folder == "shard" && !s.isTest() && isWithin(to, "grid/leaderboard") {
				out = append(out, finding{t.at(imp), "shard may not import " + to + ": use grid/core/closed"})
				continue
			}
			if !ok || mayImport(folder, to) ||
				testSupport.MatchString(to) && s.isTest() || testSupport.MatchString(s.path) ||
				s.path == "shard/internal/sim/edge_test.go" { // runs the real edge on simulated nodes
				continue
			}
			out = append(out, finding{t.at(imp), fmt.Sprintf(
				"%s may not import %s: declare what is needed as an interface beside the code that "+
					"calls it, and connect the two in cmd", folder, to)})
		}
	}
	return out
}

func mayImport(folder, to string) bool {
	within := func(inner string) bool { return isWithin(to, inner) }
	return within(folder) || slices.ContainsFunc(layers[folder], within)
}

func isWithin(path, folder string) bool { return path == folder || strings.HasPrefix(path, folder+"/") }

func importPath(imp *ast.ImportSpec) string {
	p, _ := strconv.Unquote(imp.Path.Value)
	return p
}

// clockFuncs lists the functions of package time that use the real clock.
var clockFuncs = []string{
	"Now", "Since", "Until", "Sleep", "After", "AfterFunc", "NewTimer", "NewTicker", "Tick",
}

// realFiles implement the real clock and the script engines' random numbers, so they may use those directly.
var realFiles = []string{"grid/core/clock/clock.go", "grid/script/dice/dice.go"}

// checkClocks forbids direct use of the clock and of randomness in code that the simulation runs.
func checkClocks(t *tree) []finding {
	var out []finding
	for _, s := range t.goFiles() {
		folder, _, _ := strings.Cut(s.path, "/")
		isExempt := s.isTest() || slices.Contains(realFiles, s.path)
		if isExempt || !slices.Contains([]string{"grid", "shard", "durable"}, folder) {
			continue
		}
		for _, imp := range s.ast.Imports {
			switch p := importPath(imp); p {
			case "math/rand", "math/rand/v2", "crypto/rand":
				out = append(out, finding{t.at(imp), fmt.Sprintf(
					"%s imports %s: take a function that returns random values as a parameter", folder, p)})
			}
		}
		names := imported(s)
		ast.Inspect(s.ast, func(n ast.Node) bool {
			if sel, ok := n.(*ast.SelectorExpr); ok && qualifier(sel, names) == "time" &&
				slices.Contains(clockFuncs, sel.Sel.Name) {
				out = append(out, finding{t.at(sel), fmt.Sprintf(
					"%s calls time.%s: take a clock.Clock, and call its Micros or AfterFunc",
					folder, sel.Sel.Name)})
			}
			return true
		})
	}
	return out
}

// imported maps the package names that a file uses to their import paths.
func imported(s *source) map[string]string {
	out := map[string]string{}
	for _, imp := range s.ast.Imports {
		p := importPath(imp)
		out[importName(imp, p)] = p
	}
	return out
}

var majorVersion = regexp.MustCompile(`/v[0-9]+$`)

func importName(imp *ast.ImportSpec, p string) string {
	if imp.Name != nil {
		return imp.Name.Name
	}
	p = majorVersion.ReplaceAllString(p, "")
	return p[strings.LastIndex(p, "/")+1:]
}

// qualifier returns the import path of the package that sel names, or "".
func qualifier(sel *ast.SelectorExpr, names map[string]string) string {
	if x, ok := sel.X.(*ast.Ident); ok {
		return names[x.Name]
	}
	return ""
}

func checkInit(t *tree) []finding {
	var out []finding
	for _, s := range t.goFiles() {
		for _, d := range s.ast.Decls {
			if f, ok := d.(*ast.FuncDecl); ok && f.Recv == nil && f.Name.Name == "init" {
				out = append(out, finding{t.at(f), "an init function runs on every import: " +
					"make it a function that main or the constructor calls"})
			}
		}
	}
	return out
}

// stateful lists packages with stateful types, such as sync.Mutex. Package-level variables must not use these packages.
// sync.Pool is allowed because its contents do not affect behaviour.
var stateful = []string{
	"log", "log/slog", "math/rand", "math/rand/v2", "sync", "sync/atomic", "time",
	"github.com/hashicorp/go-hclog", "go.uber.org/zap",
}

// versionHolder keeps the program's version. Only main can know it, and all nodes of a process share it.
const versionHolder = "grid/manual/manual.go"

func checkPackageState(t *tree) []finding {
	var out []finding
	for _, s := range t.goFiles() {
		if s.isTest() || s.path == versionHolder {
			continue
		}
		names := imported(s)
		for _, spec := range packageVars(s) {
			if what := stateIn(spec, names); what != "" {
				out = append(out, finding{t.at(spec), fmt.Sprintf(
					"the package-level variable %s holds a %s: make it a field of the type that uses it, "+
						"and let the caller pass it in", spec.Names[0].Name, what)})
			}
		}
	}
	return out
}

func packageVars(s *source) []*ast.ValueSpec {
	var out []*ast.ValueSpec
	for _, d := range s.ast.Decls {
		g, ok := d.(*ast.GenDecl)
		if !ok || g.Tok.String() != "var" {
			continue
		}
		for _, spec := range g.Specs {
			out = append(out, spec.(*ast.ValueSpec))
		}
	}
	return out
}

// stateIn returns the first use of a stateful package, such as "sync.Mutex", in a variable's type or initialiser, or ""
// if there is none. It ignores function literals.
func stateIn(spec *ast.ValueSpec, names map[string]string) string {
	what := ""
	ast.Inspect(spec, func(n ast.Node) bool {
		if _, ok := n.(*ast.FuncLit); ok || what != "" {
			return false
		}
		sel, ok := n.(*ast.SelectorExpr)
		if !ok {
			return true
		}
		p := qualifier(sel, names)
		clock := p != "time" || slices.Contains(clockFuncs, sel.Sel.Name)
		if slices.Contains(stateful, p) && clock && sel.Sel.Name != "Pool" {
			what = p + "." + sel.Sel.Name
		}
		return true
	})
	return what
}
