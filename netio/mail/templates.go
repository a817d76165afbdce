package mail

import (
	"bytes"
	"cmp"
	"embed"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"strings"
	"text/template"
	"text/template/parse"
	"unicode"
	"unicode/utf8"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/recovery"
)

//go:embed templates
var builtIn embed.FS

// Templates holds the texts of e-mails. A template is a file named PURPOSE.LANGUAGE.txt, whose
// first line is the subject. It is executed with a grid.Mail.
type Templates struct{ byName map[string]*template.Template }

// LoadTemplates reads and tries the templates in a directory, which may be "". They add to the
// built-in English ones, or replace them.
func LoadTemplates(dir string) (*Templates, error) {
	t := &Templates{map[string]*template.Template{}}
	own, _ := fs.Sub(builtIn, "templates") // the name is valid
	if err := t.load(own); err != nil || dir == "" {
		return t, err
	}
	return t, t.load(os.DirFS(dir))
}

func normal(language string) string {
	return strings.ToLower(strings.ReplaceAll(language, "_", "-"))
}

func (t *Templates) load(dir fs.FS) error {
	files, err := fs.ReadDir(dir, ".")
	for i := 0; i < len(files) && err == nil; i++ {
		if name := files[i].Name(); !strings.HasPrefix(name, ".") {
			if err = t.add(dir, name); err != nil {
				return fmt.Errorf("%s: %w", name, err)
			}
		}
	}
	return err
}

func (t *Templates) add(dir fs.FS, file string) error {
	name, isText := strings.CutSuffix(normal(file), ".txt")
	purpose, language, _ := strings.Cut(name, ".")
	if !isText || language == "" || purpose != recovery.ForReset && purpose != recovery.ForVerify {
		return errors.New("want a name such as reset.de.txt or verify.pt-BR.txt")
	}
	b, err := fs.ReadFile(dir, file)
	if err != nil {
		return err
	} else if !utf8.Valid(b) {
		return errors.New("save the file as UTF-8")
	}
	text := strings.ReplaceAll(strings.TrimPrefix(string(b), "\ufeff"), "\r\n", "\n")
	if t.byName[name], err = template.New(file).Parse(text); err != nil {
		return err
	}
	sample := grid.Mail{Purpose: purpose, Language: language, To: "ada@example.com",
		Code: "0000-1111-2222", Minutes: int(recovery.CodeLife.Minutes()),
		Username: "ada"}
	for _, sample.DisplayName = range []string{"", "Ada"} {
		for _, sample.Logins = range []string{"", "device"} {
			if _, err := t.Render(&sample); err != nil {
				return err
			}
		}
	}
	return tryAllBranches(file, text, sample)
}

// tryAllBranches executes a template without its conditions, because Go checks fields and
// arguments only when it reaches them.
func tryAllBranches(file, text string, sample grid.Mail) error {
	eager := func(first any, _ ...any) any { return first }
	nonzero := func(v any) any {
		if v == false {
			return true
		}
		return v
	}
	t, err := template.New(file).
		Funcs(template.FuncMap{"and": eager, "or": eager, "nonzero": nonzero}).Parse(text)
	if err != nil {
		return err
	}
	for _, defined := range t.Templates() {
		flatten(defined.Root)
	}
	long := strings.Repeat("a", 1000) // a condition may have guarded an index or a slice
	sample.Username, sample.DisplayName, sample.Logins = long, long, long
	sample.Language, sample.To = long, long
	return t.Execute(io.Discard, sample)
}

// flatten makes each if, with and range in a list execute both of its branches.
func flatten(list *parse.ListNode) {
	for _, node := range list.Nodes {
		var b *parse.BranchNode
		switch n := node.(type) {
		case *parse.IfNode:
			b = &n.BranchNode
		case *parse.WithNode:
			b = &n.BranchNode
		case *parse.RangeNode:
			b = &n.BranchNode
		default:
			continue
		}
		both := cmp.Or(b.ElseList, new(parse.ListNode))
		flatten(both)
		if flatten(b.List); b.NodeType == parse.NodeIf { // the others change the dot
			both.Nodes = append(both.Nodes, b.List)
			b.List, b.ElseList = both, both
			continue
		}
		if b.NodeType == parse.NodeWith {
			b.Pipe.Cmds = append(b.Pipe.Cmds, &parse.CommandNode{NodeType: parse.NodeCommand,
				Args: []parse.Node{parse.NewIdentifier("nonzero")}})
		}
		list.Nodes = append(list.Nodes, &parse.IfNode{
			NodeType: parse.NodeIf, Pipe: b.Pipe, List: both, ElseList: both})
	}
}

// find returns the closest template. "zh-Hant-TW" falls back to "zh-Hant", "zh-TW", "zh" and "en".
func (t *Templates) find(purpose, language string) *template.Template {
	parts := strings.Split(normal(language), "-")
	var tags []string
	for n := len(parts); n > 1; n-- {
		tags = append(tags, strings.Join(parts[:n], "-"))
	}
	if len(parts) > 2 {
		tags = append(tags, parts[0]+"-"+parts[2])
	}
	for _, tag := range append(tags, parts[0]) {
		if found := t.byName[purpose+"."+tag]; found != nil {
			return found
		}
	}
	return t.byName[purpose+".en"]
}

// Render returns a mail's text in its language, or in the closest one that has a template.
func (t *Templates) Render(m *grid.Mail) (*Letter, error) {
	// A line break in a name would end the subject, or let the name pose as the game's own text.
	safe := *m
	safe.Username, safe.DisplayName = oneLine(m.Username), oneLine(m.DisplayName)
	safe.Language = oneLine(m.Language)
	var b bytes.Buffer
	if err := t.find(m.Purpose, m.Language).Execute(&b, safe); err != nil {
		return nil, err
	}
	subject, body, _ := strings.Cut(b.String(), "\n")
	if strings.TrimSpace(subject) == "" || !strings.Contains(body, m.Code) {
		return nil, errors.New(
			"want a subject on the first line, and {{.Code}} in the text below it")
	}
	return &Letter{*m, strings.TrimSpace(subject), strings.TrimLeft(body, "\n")}, nil
}

func oneLine(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.In(r, unicode.Cc, unicode.Zl, unicode.Zp, unicode.Bidi_Control) {
			return ' '
		}
		return r
	}, text)
}
