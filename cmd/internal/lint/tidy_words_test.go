package lint_test

import (
	"bytes"
	"fmt"
	"go/ast"
	"regexp"
	"slices"
	"strings"
)

// bannedWords must not appear in any text file. Each is split in two here so that this file passes.
var bannedWords = []struct {
	part  string // a substring of every match, used as a fast filter
	words *regexp.Regexp
	cure  string
}{
	{"TO" + "DO", regexp.MustCompile(`\bTO` + `DO\b`), cureLater},
	{"FIX" + "ME", regexp.MustCompile(`\bFIX` + `ME\b`), cureLater},
	{"/wo" + "rk/", regexp.MustCompile(`(^|[^\w.])/wo` + `rk/`), curePath},
	{"../sha" + "red", regexp.MustCompile(`\.\./sha` + `red\b`), curePath},
}

const (
	cureLater = "do it now, or open an issue and describe the current behaviour here"
	curePath  = "a machine-specific path: use a path in the repository, or explain how to get the files"
)

func checkWords(t *tree) []finding {
	var out []finding
	for _, s := range t.files {
		for _, b := range bannedWords {
			if !bytes.Contains(s.text, []byte(b.part)) {
				continue
			}
			for i, line := range bytes.Split(s.text, []byte{'\n'}) {
				if word := b.words.Find(line); word != nil {
					out = append(out, finding{fmt.Sprintf("%s:%d", s.path, i+1),
						fmt.Sprintf("%q: %s", bytes.TrimSpace(word), b.cure)})
				}
			}
		}
	}
	return out
}

var (
	pagePath = regexp.MustCompile(`[ (\n](docs|bench)/[\w/-]+\.md|^.docs/\S+\.md `)
	// Generators run in a checkout. The other files have released texts, which must not change.
	mayNamePages = regexp.MustCompile(
		`^(cmd/internal/(gen|suite)/|docs/|grid/field.go|grid/fault/|netio/wire/reasons_gen.go)`)
)

// namesPage reports whether n names a page by its path, or by an address that does not follow the release.
func namesPage(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.BasicLit:
		hasPath := strings.Contains(n.Value, ".md") && pagePath.MatchString(n.Value)
		return hasPath || strings.Contains(n.Value, "throng/blob/main/")
	case *ast.SelectorExpr:
		pkg, is := n.X.(*ast.Ident)
		return is && pkg.Name == "fault" && n.Sel.Name == "Manual"
	}
	return false
}

// checkPagePaths rejects messages that do not link to the manual through package manual.
func checkPagePaths(t *tree) (out []finding) {
	for _, s := range t.goFiles() {
		if s.isTest() || mayNamePages.MatchString(s.path) {
			continue
		}
		ast.Inspect(s.ast, func(n ast.Node) bool {
			if namesPage(n) {
				out = append(out, finding{t.at(n), "link with manual.Page, and not at all in a state machine"})
			}
			return true
		})
	}
	return out
}

// pinnedLater lists the files whose package-level texts go through manual.Pin on their way out.
var pinnedLater = []string{"cmd/internal/node/services_remedies.go", "netio/admin/fail.go"}

// checkPageLinks rejects links that would differ between replicas, or that are built before the version is known.
func checkPageLinks(t *tree) (out []finding) {
	for _, s := range t.goFiles() {
		if s.isTest() || !strings.HasSuffix(imported(s)["manual"], "/grid/manual") {
			continue
		}
		replicated := strings.HasPrefix(s.path, "grid/") || strings.HasPrefix(s.path, "shard/")
		if replicated && !strings.HasPrefix(s.path, "grid/script/") {
			out = append(out, finding{t.at(s.ast), "replicas of different releases must store the same texts: " +
				"add the link at the edge"})
		}
		for _, spec := range packageVars(s) {
			if usesManual(spec) && !slices.Contains(pinnedLater, s.path) {
				out = append(out, finding{t.at(spec), "a package-level variable always links to main: " +
					"build the message in a function"})
			}
		}
	}
	return out
}

func usesManual(n ast.Node) (uses bool) {
	ast.Inspect(n, func(n ast.Node) bool {
		if name, is := n.(*ast.Ident); is && name.Name == "manual" {
			uses = true
		}
		_, isFunction := n.(*ast.FuncLit)
		return !isFunction
	})
	return uses
}
