// Package mutant plants bugs in the server, to prove that the tests can catch them.
//
// A bug is a list of text replacements in testdata/bugs.txt. The go command's -overlay flag applies
// them, so the source tree never changes. The list is read from the tree that is being built, and
// so the working directory must be inside that tree.
package mutant

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/thronggrid/throng/bench/internal/overlay"
)

// list is the path of the list of bugs in the source tree.
const list = "bench/mutant/testdata/bugs.txt"

// Overlay writes the files that the named bug changes to the directory dir, and returns the value
// for the go command's -overlay flag. To build several bugs in turn, Select is much quicker.
func Overlay(dir, name string) (string, error) {
	t, err := load()
	if err != nil {
		return "", err
	}
	files, err := t.plant(name)
	if err != nil {
		return "", err
	}
	return files.Write(dir, name)
}

// tree is a source tree and its list of bugs.
type tree struct {
	root string
	bugs map[string][]overlay.Edit
}

// load reads the bugs of the source tree that contains the working directory.
func load() (tree, error) {
	root, err := os.Getwd()
	if err != nil {
		return tree{}, err
	}
	for ; root != filepath.Dir(root); root = filepath.Dir(root) {
		if text, err := os.ReadFile(filepath.Join(root, list)); err == nil {
			bugs, err := overlay.Parse(list, string(text))
			return tree{root, bugs}, err
		}
	}
	return tree{}, errors.New("run this in Throng's source tree")
}

// plant returns the files that the named bug changes.
func (t tree) plant(name string) (overlay.Files, error) {
	if t.bugs[name] == nil {
		return nil, fmt.Errorf("%s has no bug %q", list, name)
	}
	files, err := overlay.Apply(t.root, t.bugs[name])
	if err != nil {
		return nil, fmt.Errorf("plant the bug %s: %w; update %s", name, err, list)
	}
	return files, nil
}
