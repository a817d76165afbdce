// Package page parses the fenced code blocks of Markdown pages for the documentation tests.
package page

import (
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// A Block is a fenced code block. Its info string, the text after the opening fence, controls how
// it is tested: see docs/internals/testing.md.
type Block struct {
	Page string // the path from the repository root
	Line int    // the line of the opening fence
	Lang string
	// the word after the language: server, another, beside, or a terminal's name
	Word string
	Opts map[string]string // the fence's file=, from= and needs= options
	Why  string            // why the block is not run (the text after "norun:"), or ""
	Text string            // the block's contents, ending with a newline
}

// At returns the block's position as path:line.
func (b *Block) At() string { return fmt.Sprintf("%s:%d", b.Page, b.Line) }

// Parsed reports whether the block is only checked statically instead of being run.
func (b *Block) Parsed() bool { return b.Why != "" || b.Word == "parsed" }

// languages lists the allowed code block languages and the words that may follow each, as in "sh
// server". A nil list allows any word. The documentation tests have a rule for each language.
var languages = map[string][]string{
	"sh": {"server", "another", "checkout", "beside", "parsed"}, "console": nil, "output": {},
	"go": {}, "lua": {"module"}, "yaml": {"prometheus"}, "json": {}, "ini": {},
	"text": {"output", "godot"}, "mermaid": {}, "gdscript": {"client"},
	"js": {}, "ts": {"client", "module", "types"}, "tsx": {}, "csharp": {"client"},
	"nginx": {}, "haproxy": {},
}

// A Page is one file of the docs.
type Page struct {
	Path   string // relative to the repository root
	Blocks []*Block
}

// All reads all pages below the root of the repository.
func All(t testing.TB, root string) (out []Page) {
	t.Helper()
	err := filepath.WalkDir(root, func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && slices.Contains([]string{".git", "bin", "build", "data", "dist",
			"node_modules"}, d.Name()):
			return fs.SkipDir
		case filepath.Ext(name) != ".md":
			return nil
		}
		rel, err := filepath.Rel(root, name)
		if err != nil {
			return err
		}
		text, err := os.ReadFile(name)
		if err != nil {
			return err
		}
		blocks, err := Parse(rel, string(text))
		out = append(out, Page{rel, blocks})
		return err
	})
	if err != nil || len(out) == 0 {
		t.Fatalf("found %d pages: %v", len(out), err)
	}
	return out
}

// Parse returns the blocks of a page. It returns an error for an invalid or unterminated fence.
func Parse(page, text string) ([]*Block, error) {
	var out []*Block
	var open *Block
	var fence string
	for i, line := range strings.SplitAfter(text, "\n") {
		bare := strings.TrimSpace(line)
		switch {
		case open == nil && (strings.HasPrefix(bare, "~~~") || strings.HasPrefix(bare, "<pre")):
			return nil, fmt.Errorf("%s:%d: want blocks with ```, so that they are found", page, i+1)
		case open == nil && strings.HasPrefix(bare, "```"):
			fence = line[:strings.Index(line, "`")] + "```"
			open = &Block{Page: page, Line: i + 1, Opts: map[string]string{}}
			if err := open.parseInfo(strings.TrimLeft(bare, "`")); err != nil {
				return nil, fmt.Errorf("%s: %w", open.At(), err)
			}
		case open != nil && strings.TrimRight(line, "\n") == fence:
			out, open = append(out, open), nil
		case open != nil:
			open.Text += strings.TrimPrefix(line, fence[:len(fence)-3])
		}
	}
	if open != nil {
		return nil, fmt.Errorf("%s: the block has no end", open.At())
	}
	return out, nil
}

func (b *Block) parseInfo(info string) error {
	info, why, norun := strings.Cut(info, " norun:")
	if b.Why = strings.TrimSpace(why); norun && b.Why == "" {
		return fmt.Errorf("norun: must be followed by a reason")
	}
	words := strings.Fields(info)
	known := slices.Sorted(maps.Keys(languages))
	if len(words) == 0 || !slices.Contains(known, words[0]) {
		return fmt.Errorf("%q: want one of %q after the fence", info, known)
	}
	b.Lang = words[0]
	for _, word := range words[1:] {
		if key, value, ok := strings.Cut(word, "="); ok {
			if !slices.Contains([]string{"file", "from", "needs"}, key) {
				return fmt.Errorf("%q: want file=, from= or needs=", word)
			}
			b.Opts[key] = value
		} else if b.Word == "" {
			b.Word = word
		} else {
			return fmt.Errorf("%q is one word too many", word)
		}
	}
	may := languages[b.Lang]
	switch {
	case b.Lang == "console" && b.Word == "":
		return fmt.Errorf("a console needs the name of its terminal")
	case b.Word != "" && may != nil && !slices.Contains(may, b.Word):
		return fmt.Errorf("%q after %s: want one of %q", b.Word, b.Lang, may)
	}
	return nil
}
