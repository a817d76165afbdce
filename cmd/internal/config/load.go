package config

import "slices"

// Sources holds the inputs that Load applies on top of the defaults.
type Sources struct {
	// File is the name of a YAML file; "" for none.
	File string
	// Environ holds NAME=value pairs, as returned by os.Environ.
	Environ []string
	// Flags lists the command-line settings in order.
	Flags []Setting
}

// A Setting is one flag from the command line. Repeating a list flag appends to the list.
type Setting struct{ Key, Text string }

// entry is an unparsed value for a key, with the place where it was set.
type entry struct {
	key      string
	text     string
	texts    []string // the items, if the value is a YAML sequence
	sequence bool
	origin   Origin
}

// found holds the settings and syntax errors from one configuration source, such as the file.
type found struct {
	entries []entry
	wrong   Mistakes
}

// Key returns the key with the given name, or nil.
func (c *Config) Key(name string) *Key {
	for _, k := range c.Keys() {
		if k.Name == name {
			return &k
		}
	}
	return nil
}

// Load builds a configuration from all sources. The error is of type Mistakes, unless the file
// could not be read.
func Load(s Sources) (*Config, error) {
	file, err := readFile(s.File)
	if err != nil {
		return nil, err
	}
	return load(file, s)
}

// Validate returns the Mistakes in the text of a configuration file, or nil.
func Validate(name string, text []byte) error {
	_, err := load(parseFile(name, text), Sources{})
	return err
}

// load merges the parsed file with the environment and the flags, and validates the result.
func load(file found, s Sources) (*Config, error) {
	entries, wrong := file.entries, file.wrong
	c := Default()
	keys := map[string]*Key{}
	var names []Known
	for _, k := range c.Keys() {
		keys[k.Name] = &k
		names = append(names, Known{Name: k.Name, Doc: k.Doc})
	}
	fromEnviron, more := readEnviron(s.Environ, names)
	entries, wrong = append(entries, fromEnviron...), append(wrong, more...)
	entries = append(entries, flagEntries(s.Flags, keys)...)
	for _, e := range entries {
		k := keys[e.key]
		if k == nil {
			wrong = append(wrong, unknownKey(e, names))
			continue
		}
		if err := k.set(&e); err != nil {
			wrong = append(wrong, wrongValue(k, &e, err))
			continue
		}
		c.origins[k.Name] = e.origin
	}
	wrong = slices.Concat(wrong, c.Tokens.check(c), c.Cluster.check(c), c.Clients.check(c),
		c.Events.check(c), c.Social.check(c), c.Console.check(c),
		c.Purchases.check(c), c.Mail.check(c), c.Backups.check(c), c.checkPorts(), c.checkURLs())
	if len(wrong) > 0 {
		wrong.sort()
		return nil, wrong
	}
	return c, nil
}

// flagEntries converts command-line flags to unparsed settings. If a list flag is repeated, its
// values are concatenated.
func flagEntries(settings []Setting, keys map[string]*Key) []entry {
	var entries []entry
	for _, s := range settings {
		i := slices.IndexFunc(entries, func(e entry) bool { return e.key == s.Key })
		switch {
		case i < 0:
			entries = append(entries,
				entry{key: s.Key, text: s.Text, origin: Origin{Source: FromFlag}})
		case keys[s.Key] != nil && keys[s.Key].isList():
			entries[i].text += "," + s.Text
		default:
			entries[i].text = s.Text
		}
	}
	return entries
}
