// Package mutant plants bugs in the server, to prove that the tests can catch them.
//
// A bug is a list of text replacements in testdata/bugs.txt. The go command's -overlay flag applies
// them, so the source tree never changes. The list is read from the tree that is being built, and
// so the working directory must be inside that tree.
package mutant

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
)

// list is the path of the list of bugs in the source tree.
const list = "bench/mutant/testdata/bugs.txt"

// A replacement changes the only occurrence of old in a file.
type replacement struct{ file, old, new string }

// Overlay writes the files that the named bug changes to the directory dir, and returns the value
// for the go command's -overlay flag.
func Overlay(dir, name string) (string, error) {
	root, bugs, err := load()
	if err != nil {
		return "", err
	}
	if bugs[name] == nil {
		return "", fmt.Errorf("%s has no bug %q", list, name)
	}
	sources, err := apply(root, bugs[name])
	if err != nil {
		return "", fmt.Errorf("plant the bug %s: %w", name, err)
	}
	path, err := filepath.Abs(filepath.Join(dir, name+".overlay"))
	replace := map[string]string{}
	for file, source := range sources {
		replace[file] = path + strconv.Itoa(len(replace))
		err = errors.Join(err, os.WriteFile(replace[file], []byte(source), 0o644))
	}
	overlay, _ := json.Marshal(map[string]any{"Replace": replace}) // strings always encode
	return path, errors.Join(err, os.WriteFile(path, overlay, 0o644))
}

// load finds the root of the source tree and reads its bugs.
func load() (root string, bugs map[string][]replacement, err error) {
	root, err = os.Getwd()
	for ; err == nil && root != filepath.Dir(root); root = filepath.Dir(root) {
		if text, err := os.ReadFile(filepath.Join(root, list)); err == nil {
			bugs, err = parse(string(text))
			return root, bugs, err
		}
	}
	return "", nil, errors.Join(err, errors.New("run this in Throng's source tree"))
}

func parse(text string) (map[string][]replacement, error) {
	bugs := map[string][]replacement{}
	var name, file string
	for i, line := range strings.Split(text, "\n") {
		mark, rest, _ := strings.Cut(strings.TrimSpace(line), " ")
		switch bug := bugs[name]; {
		case mark == "" || mark == "#":
		case mark == "=":
			name, file = rest, ""
		case mark == "@":
			file = rest
		case mark == "-" && file != "":
			bugs[name] = append(bug, replacement{file: file, old: rest})
		case mark == "+" && bug != nil:
			bug[len(bug)-1].new += rest + "\n"
		default:
			return nil, fmt.Errorf("%s:%d: unexpected line %q", list, i+1, line)
		}
	}
	return bugs, nil
}

// apply returns the sources that a bug changes, by absolute path.
func apply(root string, bug []replacement) (map[string]string, error) {
	sources := map[string]string{}
	for _, r := range bug {
		path := filepath.Join(root, r.file)
		if sources[path] == "" {
			text, err := os.ReadFile(path)
			if err != nil {
				return nil, err
			}
			sources[path] = string(text)
		}
		if n := strings.Count(sources[path], r.old); n != 1 {
			return nil, fmt.Errorf("%q occurs %d times in %s, not once; update %s",
				r.old, n, r.file, list)
		}
		sources[path] = strings.Replace(sources[path], r.old, strings.TrimSpace(r.new), 1)
	}
	return sources, nil
}
