// Package generated has helpers for generators. It writes generated files, detects stale ones, and
// replaces marked sections of hand-written pages.
//
// A generator is a small main package under cmd/internal/gen. It builds its files in memory, so
// that `go generate` can write them and its test can compare them with the files on disk.
package generated

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// Root is the repository root relative to a generator's directory, where go generate and tests run.
const Root = "../../../.."

// Main is a generator's main function. It writes the files that the callback returns, or prints the
// error and exits.
func Main(name string, make func() ([]File, error)) {
	files, err := make()
	if err == nil {
		err = Write(Root, files)
	}
	if err != nil {
		fmt.Fprintf(os.Stderr, "%s: %v\n", name, err)
		os.Exit(1)
	}
}

// File is the path and complete content of a generated file.
type File struct {
	Path string // slash-separated path relative to the repository root
	Text []byte
}

// Write writes the files under root, skipping any that are up to date.
func Write(root string, files []File) error {
	for _, f := range files {
		name := filepath.Join(root, filepath.FromSlash(f.Path))
		if old, err := os.ReadFile(name); err == nil && bytes.Equal(old, f.Text) {
			continue
		}
		if err := os.WriteFile(name, f.Text, 0o644); err != nil {
			return fmt.Errorf("write a generated file: %w", err)
		}
		fmt.Println("wrote", f.Path)
	}
	return nil
}

// Stale returns the paths of the files under root that are missing or out of date.
func Stale(root string, files []File) []string {
	var out []string
	for _, f := range files {
		old, err := os.ReadFile(filepath.Join(root, filepath.FromSlash(f.Path)))
		if err != nil || !bytes.Equal(old, f.Text) {
			out = append(out, f.Path)
		}
	}
	return out
}

// Part is a generated section of a page. The What field is the name in the HTML comments that
// delimit the section.
type Part struct{ What, Text string }

// Page reads a hand-written Markdown page, whose path is relative to the repository root. It
// returns the page with its generated sections replaced by parts.
func Page(path string, parts ...Part) (File, error) {
	was, err := os.ReadFile(filepath.Join(Root, filepath.FromSlash(path)))
	if err != nil {
		return File{}, err
	}
	page := string(was)
	for _, p := range parts {
		if page, err = Between(page, p.What, p.Text); err != nil {
			return File{}, fmt.Errorf("%s: %w", path, err)
		}
	}
	return File{Path: path, Text: []byte(page)}, nil
}

// Between returns page with text replacing everything between the marker lines <!-- generated: WHAT
// --> and <!-- end of WHAT -->.
func Between(page, what, text string) (string, error) {
	first, last := "<!-- generated: "+what+" -->\n", "<!-- end of "+what+" -->\n"
	before, rest, found := strings.Cut(page, first)
	_, after, closed := strings.Cut(rest, last)
	if !found || !closed {
		return "", fmt.Errorf("the page needs the lines %q and %q in this order", first, last)
	}
	return before + first + "\n" + text + "\n" + last + after, nil
}

// columnsMax is the maximum line width outside tables.
const columnsMax = 100

// Wrap breaks a paragraph into lines of at most 100 columns, and prefixes all except the first with
// indent. It never splits a word.
func Wrap(text, indent string) string {
	var b strings.Builder
	column := 0
	for word := range strings.FieldsSeq(text) {
		n := len([]rune(word))
		switch {
		case column == 0:
		case column+1+n > columnsMax:
			b.WriteString("\n" + indent)
			column = len(indent)
		default:
			b.WriteByte(' ')
			column++
		}
		b.WriteString(word)
		column += n
	}
	return b.String()
}
