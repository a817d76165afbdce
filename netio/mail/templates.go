package mail

import (
	"bytes"
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"
	"text/template"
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
	const sample = "0000-1111-2222"
	l, err := t.Render(&grid.Mail{Purpose: purpose, Language: language, Code: sample,
		Logins: "device"})
	if err == nil && (l.Subject == "" || !strings.Contains(l.Body, sample)) {
		err = errors.New("want a subject on the first line, and {{.Code}} in the text below it")
	}
	return err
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
