// Package overlay changes source files for one build, with the go command's -overlay flag. The
// files on disk stay as they are.
//
// A list of edits is a text in which the first character of each line gives its meaning:
//
//	# text   is a comment
//	= name   starts a named group of edits
//	@ path   selects a file
//	- text   is the part of one line to replace; it must occur exactly once in the file
//	* text   is the same, but may occur several times
//	+ text   is a line of the replacement
package overlay

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// An Edit replaces a text in a file.
type Edit struct {
	file     string
	old      string
	new      string
	repeated bool // old may occur more than once
}

// Files holds the new contents of source files, by absolute path.
type Files map[string]string

// Parse returns the groups in a list of edits. Errors refer to the list by the given path.
func Parse(path, list string) (map[string][]Edit, error) {
	groups := map[string][]Edit{}
	var name, file string
	for i, line := range strings.Split(list, "\n") {
		mark, rest, _ := strings.Cut(strings.TrimSpace(line), " ")
		group := groups[name]
		switch {
		case mark == "" || mark == "#":
		case mark == "=":
			name = rest
			file = ""
		case mark == "@":
			file = rest
		case (mark == "-" || mark == "*") && file != "":
			groups[name] = append(group, Edit{file: file, old: rest, repeated: mark == "*"})
		case mark == "+" && group != nil:
			group[len(group)-1].new += rest + "\n"
		default:
			return nil, fmt.Errorf("%s:%d: unexpected line %q", path, i+1, line)
		}
	}
	return groups, nil
}

// Apply returns the edited files. The edits' paths are relative to root.
func Apply(root string, edits []Edit) (Files, error) {
	files := Files{}
	for _, e := range edits {
		path := filepath.Join(root, e.file)
		if files[path] == "" {
			text, err := os.ReadFile(path)
			if err != nil {
				return nil, err
			}
			files[path] = string(text)
		}
		n := strings.Count(files[path], e.old)
		if n == 0 || n > 1 && !e.repeated {
			return nil, fmt.Errorf("%q occurs %d times in %s", e.old, n, e.file)
		}
		files[path] = strings.ReplaceAll(files[path], e.old, strings.TrimSpace(e.new))
	}
	return files, nil
}

// Write stores the files in dir, under names that start with name. It returns the value for the go
// command's -overlay flag.
func (f Files) Write(dir, name string) (string, error) {
	path, err := filepath.Abs(filepath.Join(dir, name+".overlay"))
	if err != nil {
		return "", err
	}
	copies := map[string]string{}
	for file, source := range f {
		// The compiler's errors name the copy. With ".go", dir would become a package.
		base := strings.TrimSuffix(filepath.Base(file), ".go")
		copies[file] = fmt.Sprintf("%s%d-%s", path, len(copies), base)
		if err := os.WriteFile(copies[file], []byte(source), 0o644); err != nil {
			return "", err
		}
	}
	index, _ := json.Marshal(map[string]any{"Replace": copies}) // strings always encode
	return path, os.WriteFile(path, index, 0o644)
}
