package lint_test

import (
	"fmt"
	"go/ast"
	"regexp"
	"slices"
)

// endToEnd matches the files of the tests that talk to a whole server.
var endToEnd = regexp.MustCompile(
	`^(cmd/internal/(e2e|cli/admin)/|(cmd/internal/(gen/rights|importer)|grid/\w+/blackbox)/\w+_test\.go$)`)

const (
	useCluster = "starts its own cluster: use StartCluster or NewCluster"
	useCaller  = "builds its own HTTP request: use API, Admin or Caller"
	useAwait   = "has its own polling loop: use Await or Eventually"
)

// harnessReplaces maps each name that end-to-end tests must not use to the problem and its fix.
var harnessReplaces = map[string]string{
	"process.NewCluster":         useCluster,
	"process.StartCluster":       useCluster,
	"http.NewRequest":            useCaller,
	"http.NewRequestWithContext": useCaller,
	"http.Get":                   useCaller,
	"http.Head":                  useCaller,
	"http.Post":                  useCaller,
	"http.PostForm":              useCaller,
	"http.Client":                useCaller,
	"http.DefaultClient":         useCaller,
}

// outsideHarness lists the functions ("dir/file.go Func") that need not use the harness, each with the reason.
var outsideHarness = map[string]string{
	"cmd/internal/e2e/abuse/secrets_uses_test.go ask":                  "puts a secret into every part of a request",
	"cmd/internal/e2e/cluster/moves_test.go checkNodePaths":            "calls a proxy over TLS",
	"cmd/internal/e2e/cluster/proxy_buyers_test.go post":               "sends a chunked body that Go cannot resend",
	"cmd/internal/e2e/deploy/kubernetes_linux_test.go call":            "calls Kubernetes over TLS",
	"cmd/internal/e2e/deploy/kubernetes_linux_test.go startKubernetes": "creates the client for Kubernetes",
	"cmd/internal/e2e/faulttable/table_test.go checkRow":               "sends requests for a fixed time",
	"cmd/internal/e2e/sdk/cluster_test.go strike":                      "kills nodes for a fixed time",
	"cmd/internal/e2e/upgrade/statuses_test.go statusesSurvive":        "checks that a condition stays true",
}

// checkHarness rejects end-to-end tests that start a cluster, build an HTTP request or poll without the harness.
func checkHarness(t *tree) []finding {
	var out []finding
	for _, s := range t.goFiles() {
		if !s.isTest() || !endToEnd.MatchString(s.path) {
			continue
		}
		for _, d := range s.ast.Decls {
			f, ok := d.(*ast.FuncDecl)
			if !ok {
				continue
			}
			found := bypassesHarness(t, f)
			switch {
			case outsideHarness[s.path+" "+f.Name.Name] == "":
				out = append(out, found...)
			case len(found) == 0:
				out = append(out, finding{t.at(f), f.Name.Name + " needs no exception: remove it from outsideHarness"})
			}
		}
	}
	return out
}

func bypassesHarness(t *tree, f *ast.FuncDecl) (out []finding) {
	ast.Inspect(f, func(n ast.Node) bool {
		problem := harnessReplaces[selectorName(n)]
		if loop, ok := n.(*ast.ForStmt); ok && polls(loop) {
			problem = useAwait
		}
		if problem != "" {
			out = append(out, finding{t.at(n), fmt.Sprintf(
				"%s %s of the harness, bench/process/program, or give a reason in outsideHarness",
				f.Name.Name, problem)})
		}
		return true
	})
	return out
}

// polls reports whether a loop sleeps until a deadline, or does nothing but sleep until its condition changes. A loop
// that only paces its work has neither form.
func polls(loop *ast.ForStmt) bool {
	var names []string
	ast.Inspect(loop, func(n ast.Node) bool {
		names = append(names, selectorName(n))
		return true
	})
	if !slices.Contains(names, "time.Sleep") {
		return false
	}
	hasDeadline := slices.ContainsFunc(names, func(name string) bool {
		return name == "time.Since" || name == ".After" || name == ".Before"
	})
	onlySleeps := loop.Post == nil && len(loop.Body.List) == 1
	return hasDeadline || onlySleeps
}

// selectorName returns "a.B" for the expression a.B, ".B" for f().B, and "" for any other node.
func selectorName(n ast.Node) string {
	selector, ok := n.(*ast.SelectorExpr)
	if !ok {
		return ""
	}
	if x, ok := selector.X.(*ast.Ident); ok {
		return x.Name + "." + selector.Sel.Name
	}
	return "." + selector.Sel.Name
}
