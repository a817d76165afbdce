package configcmd

import (
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/cmd/internal/config/nakama"
	"github.com/thronggrid/throng/cmd/internal/spelling"
)

// valuesMax limits the values read from a file, which YAML aliases can multiply.
const valuesMax = 10_000

// settings maps the names of keys to their values. A key that is not a list has one value.
type settings map[string][]string

func (s settings) text(key string) string { return strings.Join(s[key], ",") }

// put sets a key. As in Nakama, runtime.env accumulates, and any other key is replaced.
func (s settings) put(key string, values ...string) {
	if key == "runtime.env" {
		values = slices.Concat(s[key], values)
	}
	s[key] = values
}

func (s settings) readFile(name string) error {
	f, err := os.Open(name)
	if err != nil {
		return errors.Unwrap(err)
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, config.FileBytesMax+1))
	if err != nil {
		return err
	}
	if len(data) > config.FileBytesMax {
		return fmt.Errorf("the file has more than %d bytes", config.FileBytesMax)
	}
	return s.parse(data)
}

// parse adds the keys of a Nakama configuration file, under their dotted names.
func (s settings) parse(data []byte) error {
	data, err := spelling.Text(data)
	if err != nil {
		return err
	}
	var document yaml.Node
	if err := yaml.Unmarshal(data, &document); err != nil || len(document.Content) == 0 {
		return err
	}
	if document.Content[0].Kind != yaml.MappingNode {
		return errors.New("want Nakama's YAML configuration, with sections such as socket")
	}
	return s.flatten("", document.Content[0], new(valuesMax))
}

// flatten adds the value n of the dotted key name. It subtracts each value from the budget.
func (s settings) flatten(name string, n *yaml.Node, budget *int) error {
	if *budget -= 1 + len(n.Content); *budget < 0 || len(name) > 4*config.NameBytesMax {
		return fmt.Errorf("line %d: too many or too deeply nested keys", n.Line)
	}
	switch n.Kind {
	case yaml.AliasNode:
		return s.flatten(name, n.Alias, budget)
	case yaml.MappingNode:
		var children map[string]yaml.Node // decoding resolves merge keys and rejects duplicates
		if err := n.Decode(&children); err != nil {
			return err
		}
		for key, child := range children {
			if err := s.flatten(strings.TrimPrefix(name+"."+key, "."), &child, budget); err != nil {
				return err
			}
		}
	case yaml.SequenceNode:
		var items []string
		if n.Decode(&items) != nil { // the error would quote a value, which may be a secret
			return fmt.Errorf("line %d: %s must be a list of strings", n.Line, name)
		}
		s.put(name, items...)
	default:
		if n.ShortTag() != "!!null" {
			s.put(name, n.Value)
		}
	}
	return nil
}

// readFlags adds Nakama's command-line flags, such as --socket.port 7350. A list takes one flag for
// each item.
func (s settings) readFlags(args []string) error {
	seen := map[string]bool{}
	for i := 0; i < len(args); i++ {
		if !strings.HasPrefix(args[i], "-") {
			return fmt.Errorf("argument %d after -- is not a flag", i+1)
		}
		name, value, hasValue := strings.Cut(strings.TrimLeft(args[i], "-"), "=")
		if !hasValue {
			value = "true"
			if i+1 < len(args) && !strings.HasPrefix(args[i+1], "-") {
				i++
				value = args[i]
			}
		}
		if k, _ := nakama.Find(name); k.List && seen[name] {
			s[name] = append(s[name], value)
		} else {
			s.put(name, value)
		}
		seen[name] = true
	}
	return nil
}
