package docs

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"unicode"

	"github.com/thronggrid/throng/cmd/internal/e2e/page"
)

// Patterns for links, code blocks and headings in Markdown. Code blocks are removed before the other patterns are
// applied, because code can look like a link or a heading.
var (
	links    = regexp.MustCompile(`\]\(([^)#:]*)(?:#([^)]*))?\)`)
	fences   = regexp.MustCompile("(?ms)^ *```.*?^ *```$")
	headings = regexp.MustCompile(`(?m)^#+ (.*)$`)
)

// prose returns the text of a Markdown page without its code blocks.
func prose(t *testing.T, page string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(root, page))
	if err != nil {
		t.Fatal(err)
	}
	return fences.ReplaceAllString(string(text), "")
}

// anchors returns the valid link fragments of a page.
func anchors(text string) map[string]bool {
	all := map[string]bool{"": true}
	for _, h := range headings.FindAllStringSubmatch(text, -1) {
		all[strings.Map(func(r rune) rune {
			switch {
			case r == ' ':
				return '-'
			case unicode.IsLetter(r), unicode.IsDigit(r), r == '-', r == '_':
				return unicode.ToLower(r)
			}
			return -1
		}, h[1])] = true
	}
	return all
}

// TestDocsLinks checks that every local link's file and heading exist.
func TestDocsLinks(t *testing.T) {
	for _, p := range page.All(t, root) {
		text := prose(t, p.Path)
		for _, m := range links.FindAllStringSubmatch(text, -1) {
			to := p.Path
			if m[1] != "" {
				to = filepath.Join(filepath.Dir(p.Path), m[1])
			}
			if _, err := os.Stat(filepath.Join(root, to)); err != nil {
				t.Errorf("%s links to %s, which is not there", p.Path, m[1])
			} else if m[2] != "" && !anchors(prose(t, to))[m[2]] {
				t.Errorf("%s links to #%s of %s, which has no such heading", p.Path, m[2], to)
			}
		}
	}
}

// TestDocsPaths checks that the pages which code, alerts and deployment files name exist.
func TestDocsPaths(t *testing.T) {
	path := regexp.MustCompile(`\bdocs/[\w/-]+\.md\b(#[\w-]+)?`)
	named := map[string]string{}
	for _, dir := range []string{"bench", "cmd", "docs/deploy", "durable", "grid", "js", "lua", "netio", "shard"} {
		err := fs.WalkDir(os.DirFS(root), dir, func(name string, d fs.DirEntry, err error) error {
			switch {
			case err != nil:
				return err
			case d.Name() == "node_modules" || d.Name() == "testdata":
				return fs.SkipDir
			case !d.Type().IsRegular() || strings.HasSuffix(name, "_test.go"):
				return nil
			}
			text, err := os.ReadFile(filepath.Join(root, name))
			text = bytes.ReplaceAll(text, []byte(`manual.Page("`), []byte("docs/"))
			if bytes.Contains(text, []byte("docs/")) {
				for _, to := range path.FindAllString(string(text), -1) {
					named[to] = name
				}
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	delete(named, "docs/plan.md") // the site leaves it out, and it exists only while there is open work
	for to, from := range named {
		page, heading, _ := strings.Cut(to, "#")
		if _, err := os.Stat(filepath.Join(root, page)); err != nil {
			t.Errorf("%s names %s, which is not there", from, page)
		} else if heading != "" && !anchors(prose(t, page))[heading] {
			t.Errorf("%s names #%s of %s, which has no such heading", from, heading, page)
		}
	}
}

// TestDocsIndex checks that docs/README.md links to every page.
func TestDocsIndex(t *testing.T) {
	const index = "docs/README.md"
	named := map[string]bool{index: true, "docs/plan.md": true}
	for _, m := range links.FindAllStringSubmatch(prose(t, index), -1) {
		if m[2] == "" { // the site's navigation has only the links to whole pages
			named[filepath.Join("docs", m[1])] = true
		}
	}
	err := fs.WalkDir(os.DirFS(root), "docs", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil || d.Name() == "node_modules" || named[name] && d.IsDir() && name != "docs":
			if err == nil {
				err = fs.SkipDir
			}
			return err
		case filepath.Ext(name) == ".md" && !named[name]:
			t.Errorf("%s does not name %s", index, name)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}
