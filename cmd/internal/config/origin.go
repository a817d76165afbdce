package config

import "fmt"

// A Source is the kind of place that a configuration value comes from. A higher Source overrides a
// lower one.
type Source uint8

// The sources, in rising precedence.
const (
	FromDefault Source = iota
	FromFile
	FromEnvironment
	FromFlag
)

// An Origin records where a value was set.
type Origin struct {
	Source Source
	File   string // set only for FromFile
	Line   int    // 1-based; set only for FromFile
}

// Of formats the origin of key: "default", "throng.yaml:3", "env THRONG_SHARDS" or "flag --shards".
func (o Origin) Of(key string) string {
	switch o.Source {
	case FromFile:
		return fmt.Sprintf("%s:%d", o.File, o.Line)
	case FromEnvironment:
		return "env " + o.spell(key)
	case FromFlag:
		return "flag " + o.spell(key)
	}
	return "default"
}

// spell returns the key's name in the form used where it was set: a YAML key, an environment
// variable or a flag. For a key that was left at its default, spell returns the flag.
func (o Origin) spell(key string) string {
	k := Key{Name: key}
	switch o.Source {
	case FromFile:
		return k.Name
	case FromEnvironment:
		return k.Variable()
	}
	return "--" + k.Flag()
}

// at returns the location prefix for an error about key, such as "throng.yaml:3: shards".
func (o Origin) at(key string) string {
	if o.Source == FromFile {
		return fmt.Sprintf("%s:%d: %s", o.File, o.Line, o.spell(key))
	}
	return o.spell(key)
}
