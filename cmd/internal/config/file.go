package config

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"

	"go.yaml.in/yaml/v3"

	"github.com/thronggrid/throng/cmd/internal/spelling"
)

// FileBytesMax is how large a configuration file may be.
const FileBytesMax = 1 << 20

// readFile returns the settings and syntax errors in a configuration file.
func readFile(name string) (found, error) {
	if name == "" {
		return found{}, nil
	}
	name = pathOf(name)
	if err := checkPath(name); err != nil {
		return found{}, fmt.Errorf("read the configuration: %s: %w", name, err)
	}
	info, err := os.Stat(name)
	if err == nil && info.Mode()&(fs.ModeDir|fs.ModeNamedPipe|fs.ModeSocket) != 0 {
		// Reading a pipe could block forever, and it would be empty on a reload.
		err = fmt.Errorf("%s is not a regular file", name)
	}
	if err != nil {
		return found{}, fmt.Errorf("read the configuration: %w", err)
	}
	f, err := os.Open(name)
	if err != nil {
		return found{}, fmt.Errorf("read the configuration: %w", err)
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, FileBytesMax+1))
	if err != nil {
		return found{}, fmt.Errorf("read the configuration: %w", err)
	}
	if len(data) > FileBytesMax {
		return found{wrong: Mistakes{fileOrigin(name, 0).lineMistake(
			"the file must be at most %s", formatSize(FileBytesMax))}}, nil
	}
	return parseFile(name, data), nil
}

// fileOrigin returns the Origin for a line of a file. Line 0 means the whole file.
func fileOrigin(name string, line int) Origin {
	return Origin{Source: FromFile, File: name, Line: line}
}

// parseFile parses a configuration file, which must be one flat YAML mapping.
func parseFile(name string, data []byte) (f found) {
	data, err := spelling.Text(data)
	if err != nil {
		return found{wrong: Mistakes{notText(name, err)}}
	}
	mapping, wrong := parseMapping(name, plainSpaces(data))
	if mapping == nil {
		return found{wrong: wrong}
	}
	first := map[string]int{} // the line on which each key first appears
	for i := 0; i+1 < len(mapping.Content); i += 2 {
		key, value := mapping.Content[i], mapping.Content[i+1]
		at := fileOrigin(name, key.Line)
		if key.Kind != yaml.ScalarNode {
			f.wrong = append(f.wrong, at.lineMistake("want a key: value"))
			continue
		}
		if line, twice := first[key.Value]; twice {
			f.wrong = append(f.wrong, at.mistake(key.Value,
				" is already set on line %d: remove one of the two", line))
			continue
		}
		first[key.Value] = key.Line
		e, problem := entryOf(key, value)
		if problem != "" {
			f.wrong = append(f.wrong, at.mistake(key.Value, "%s", problem))
			continue
		}
		e.origin = at
		f.entries = append(f.entries, e)
	}
	return f
}

// parseMapping returns the file's top-level mapping, or nil if the file is empty or invalid.
func parseMapping(name string, data []byte) (*yaml.Node, Mistakes) {
	decoder := yaml.NewDecoder(bytes.NewReader(data))
	var document, more yaml.Node
	switch err := decoder.Decode(&document); {
	case errors.Is(err, io.EOF):
		return nil, nil
	case err != nil:
		return nil, Mistakes{notYAML(name, data, err)}
	}
	switch err := decoder.Decode(&more); {
	case errors.Is(err, io.EOF):
	case err != nil:
		return nil, Mistakes{notYAML(name, data, err)}
	default:
		return nil, Mistakes{fileOrigin(name, more.Line).lineMistake(
			"a second document begins here: want one, without lines of ---")}
	}
	root := document.Content[0]
	switch {
	case root.Kind == yaml.ScalarNode && root.ShortTag() == "!!null":
		return nil, nil // the file has only comments
	case root.Kind != yaml.MappingNode:
		if line, cause := causeIn(data); line > 0 {
			return nil, Mistakes{fileOrigin(name, line).lineMistake("%s", cause)}
		}
		return nil, Mistakes{fileOrigin(name, root.Line).lineMistake(wantLines)}
	}
	return root, nil
}

// entryOf converts a YAML key and value to an entry. If the value is invalid, the second result is
// error text to append to the key's name.
func entryOf(key, value *yaml.Node) (e entry, problem string) {
	e = entry{key: key.Value}
	if value.Kind == yaml.AliasNode {
		value = value.Alias
	}
	switch {
	case value.Style&yaml.TaggedStyle != 0:
		return e, " has a tag, " + shortened(value.Tag) + ": remove it"
	case value.Kind == yaml.ScalarNode && value.ShortTag() == "!!null":
		return e, ` has no value: omit the line for the default, or write "" for an empty string`
	case value.Kind == yaml.ScalarNode:
		e.text = value.Value
		return e, ""
	case value.Kind != yaml.SequenceNode:
		return e, nestedKeys(key.Value, value)
	}
	e.sequence = true
	for _, item := range value.Content {
		if item.Kind != yaml.ScalarNode || item.ShortTag() == "!!null" {
			return e, ": want a sequence of strings"
		}
		e.texts = append(e.texts, item.Value)
	}
	return e, ""
}
