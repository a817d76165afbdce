package main

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"

	"github.com/thronggrid/throng/cmd/internal/gen/generated"
)

//go:generate go run .

const (
	module     = "github.com/thronggrid/throng/"
	outputName = "codec_gen.go"
)

func main() {
	if len(os.Args) == 1 {
		generated.Main("codec", generateAll)
		return
	}
	text, err := generateFrom(os.Args[1:])
	if err == nil {
		_, err = os.Stdout.Write(text)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "codec:", err)
		os.Exit(1)
	}
}

// generateAll returns the generated file of every package that declares messages.
func generateAll() (files []generated.File, err error) {
	l := newLoader(generated.Root)
	visit := func(dir string, d fs.DirEntry, err error) error {
		if err != nil || !d.IsDir() {
			return err
		}
		if p := l.load(module + dir); len(p.messages) > 0 {
			files = append(files, generated.File{Path: path.Join(dir, outputName), Text: l.emit(p)})
		}
		return l.err
	}
	root := os.DirFS(l.root)
	err = cmp.Or(fs.WalkDir(root, "grid", visit), fs.WalkDir(root, "shard", visit))
	return files, err
}

// generateFrom returns the generated file for the source files of one package. Their imports are
// resolved in the repository that contains the working directory.
func generateFrom(files []string) ([]byte, error) {
	root, err := os.Getwd()
	if err != nil {
		return nil, err
	}
	for ; root != filepath.Dir(root); root = filepath.Dir(root) {
		if _, err := os.Stat(filepath.Join(root, "go.mod")); err == nil {
			l := newLoader(root)
			text := l.emit(l.parse(files))
			return text, l.err
		}
	}
	return nil, errors.New("go.mod not found: run this command inside the repository")
}
