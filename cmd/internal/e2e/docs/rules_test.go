package docs

import (
	"encoding/json"
	"errors"
	"fmt"
	"go/parser"
	"go/token"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/yuin/gopher-lua/parse"
	"go.yaml.in/yaml/v3"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/e2e/page"
)

// checkBlock validates a documentation code block without running it.
func checkBlock(t *testing.T, b *page.Block) {
	t.Helper()
	err := checkOrigin(b)
	if err == nil {
		err = checkLanguage(b, t.TempDir())
	}
	if err != nil {
		t.Errorf("%s: %v", b.At(), err)
	}
}

// checkOrigin checks that a code block's text appears in the file named by its from= option.
func checkOrigin(b *page.Block) error {
	if b.Opts["from"] == "" {
		return nil
	}
	whole, err := os.ReadFile(filepath.Join(root, b.Opts["from"]))
	if err == nil && !strings.Contains(string(whole), b.Text) {
		err = fmt.Errorf("this is not part of %s", b.Opts["from"])
	}
	return err
}

// checkLanguage runs the static check for the block's language. Blocks of sh, console and output are mainly checked by
// running them.
func checkLanguage(b *page.Block, dir string) error {
	switch b.Lang {
	case "sh":
		return checkPasted(b.Text)
	case "go":
		if b.Opts["from"] != "" { // an excerpt need not be a whole file, and its source is compiled
			return nil
		}
		_, err := parser.ParseFile(token.NewFileSet(), b.At(), b.Text, parser.SkipObjectResolution)
		return orElse(err, checkPlace(b))
	case "lua":
		_, err := parse.Parse(strings.NewReader(b.Text), b.At())
		return err
	case "yaml":
		return checkYAML(b, filepath.Join(dir, "throng.yaml"))
	case "json":
		return json.Unmarshal([]byte(b.Text), new(any))
	case "ini", "js":
		return checkPlace(b)
	case "mermaid":
		if !strings.HasPrefix(b.Text, "flowchart ") && !strings.HasPrefix(b.Text, "sequenceDiagram\n") {
			return errors.New("unsupported diagram type")
		}
	case "text":
		if found := typed.FindString(b.Text); found != "" {
			return fmt.Errorf("%q looks like a command: use an sh block so that it is tested", found)
		}
	}
	return nil
}

// checkPasted rejects text that behaves differently when pasted into zsh, the default shell on macOS. There, # does not
// start a comment, an unmatched glob is an error, and ! expands history.
func checkPasted(text string) error {
	if found := recalls.FindString(quoted.ReplaceAllString(text, "''")); found != "" {
		return fmt.Errorf("%q triggers history expansion when pasted", found)
	}
	text = quoted.ReplaceAllString(hereDocument.ReplaceAllString(text, ""), "''")
	if found := unlikeBash.FindString(text); found != "" {
		return fmt.Errorf("%q breaks in zsh: quote it, or move the comment above the block", found)
	}
	return nil
}

var (
	quoted       = regexp.MustCompile(`'[^']*'`)
	hereDocument = regexp.MustCompile(`(?s)<<'?(\w+)'?.*?\n(?:END\w*)\n`)
	recalls      = regexp.MustCompile(`![^\s=(]+`)
	unlikeBash   = regexp.MustCompile(`(?m)(?:^|\s)[#=]\S*|\S*[*?\[]\S*`)
)

// typed matches lines that look like commands for the reader to type.
var typed = regexp.MustCompile(`(?m)^(?:\$ .*|(?:make|go|curl|sudo|bin/throng) .*)$`)

func orElse(errs ...error) error {
	i := slices.IndexFunc(errs, func(err error) bool { return err != nil })
	if i < 0 {
		return nil
	}
	return errs[i]
}

// checkPlace checks that a code block is either written to a file (file=) or quoted from one (from=), so that its code
// is built or tested.
func checkPlace(b *page.Block) error {
	if b.Opts["file"] == "" && b.Opts["from"] == "" {
		return fmt.Errorf("%s needs file=, so that it is used, or from=", b.Lang)
	}
	return nil
}

// checkYAML requires a valid Throng configuration, or a Prometheus file that uses only existing metrics.
func checkYAML(b *page.Block, file string) error {
	if b.Word == "prometheus" {
		if err := yaml.Unmarshal([]byte(b.Text), &map[string]any{}); err != nil {
			return err
		}
		reference, err := os.ReadFile(filepath.Join(root, "docs/reference/metrics.md"))
		if err != nil {
			return err
		}
		for _, name := range regexp.MustCompile(`throng_[a-z_]+`).FindAllString(b.Text, -1) {
			if !regexp.MustCompile("(?m)^\\| `" + name + "[`{]").Match(reference) {
				return fmt.Errorf("there is no metric %s", name)
			}
		}
		return nil
	}
	if err := os.WriteFile(file, []byte(b.Text), 0o600); err != nil {
		return err
	}
	if said, err := exec.Command("throng", "config", "check", file).CombinedOutput(); err != nil {
		return fmt.Errorf("throng config check: %w: %s", err, said)
	}
	return nil
}

// TestDocsRules checks that invalid documentation code blocks are rejected, for each language.
func TestDocsRules(t *testing.T) {
	for _, c := range []struct{ info, text string }{
		{"sh parsed", "throng version   # prints"},
		{"sh parsed", "ls *.go"},
		{"sh parsed", "curl localhost:7401/debug?x=1"},
		{"sh parsed", "cat >a <<'END'\nif !ok {\nEND"},
		{"go from=cmd/throng/main.go", "func no("},
		{"go file=main.go", "func no("},
		{"go", "package main"},
		{"go from=README.md", "package nowhere"},
		{"yaml", "client_adr: 127.0.0.1:7400"},
		{"yaml", "session_grace: 3"},
		{"yaml prometheus", "expr: throng_no_such_metric > 0"},
		{"yaml prometheus", "a: b: c"},
		{"json", "{a: 1}"},
		{"lua", "if x then"},
		{"ini", "[Unit]"},
		{"ini from=docs/deploy/systemd/throng.service", "Restart=never"},
		{"mermaid", "picture\n"},
		{"text", "first\nmake run\n"},
	} {
		blocks, err := page.Parse("p.md", "```"+c.info+"\n"+c.text+"\n```\n")
		program.Must(t, err)
		if b := blocks[0]; orElse(checkOrigin(b), checkLanguage(b, t.TempDir())) == nil {
			t.Errorf("%s: %q was accepted", c.info, c.text)
		}
	}
}
