package config

import (
	"maps"
)

// Config is a node's configuration. Create one with Load or Default; the zero value is not usable.
type Config struct {
	Node      Node
	Cluster   Cluster
	Backups   Backups
	Clients   Clients
	Tokens    Tokens
	Social    Social
	Providers Providers
	Scripts   Scripts
	Game      Game
	Events    Events
	Purchases Purchases
	Mail      Mail
	HTTP      HTTP
	Console   Console
	Limits    Limits
	State     State
	Resources Resources
	Logs      Logs

	origins map[string]Origin // where each explicitly set key came from
}

// A Section is a titled group of related keys.
type Section struct {
	Title string
	Keys  []Key
}

// Sections returns all configuration keys, grouped by section. Each key reads and writes its field
// of c.
func (c *Config) Sections() []Section {
	return []Section{
		{"The node", c.Node.keys()},
		{"The cluster", c.Cluster.keys()},
		{"Scheduled backups", c.Backups.keys()},
		{"Clients", c.Clients.keys()},
		{"Tokens", c.Tokens.keys()},
		{"Social login", c.Social.keys()},
		{"Mock providers", c.Providers.keys()},
		{"Scripts", append(c.Scripts.keys(), c.Scripts.sqlKeys()...)},
		{"Game features", c.Game.keys()},
		{"The event stream", c.Events.keys()},
		{"Purchases", c.Purchases.keys()},
		{"E-mail", c.Mail.keys()},
		{"The HTTP port", c.HTTP.keys()},
		{"Staff logins", c.Console.keys()},
		{"Limits", c.Limits.keys()},
		{"Limits on the state", c.State.keys()},
		{"Disk and memory", c.Resources.keys()},
		{"Logs", c.Logs.keys()},
	}
}

// Keys returns the keys of all sections.
func (c *Config) Keys() []Key {
	var all []Key
	for _, s := range c.Sections() {
		all = append(all, s.Keys...)
	}
	return all
}

// Default returns a configuration with every key at its default.
func Default() *Config {
	c := &Config{origins: map[string]Origin{}}
	for _, k := range c.Keys() {
		k.value.reset()
	}
	return c
}

// Origin returns where the key's value was set.
func (c *Config) Origin(key string) Origin { return c.origins[key] }

// FileError returns a Mistake for an error in the file that key refers to.
func (c *Config) FileError(key string, err error) Mistake { return c.mistake(key, ": %v", err) }

// mistake returns a Mistake that points to the file line, variable or flag that set the key.
func (c *Config) mistake(key, format string, args ...any) Mistake {
	return c.origins[key].mistake(key, format, args...)
}

// A Change is a key whose value differs between two configurations.
type Change struct {
	Key        string
	Old, New   string // with secrets redacted
	Reloadable bool
}

// Changes returns the keys whose values differ between c and next, in declaration order.
func (c *Config) Changes(next *Config) []Change {
	var changes []Change
	after := next.Keys()
	for i, k := range c.Keys() {
		if was, is := k.Text(), after[i].Text(); was != is {
			changes = append(changes,
				Change{k.Name, k.Redacted(), after[i].Redacted(), k.Reloadable})
		}
	}
	return changes
}

// Reloaded returns a copy of c in which the reloadable keys have their values from the new
// configuration.
func (c *Config) Reloaded(next *Config) *Config {
	merged := *c
	merged.origins = maps.Clone(c.origins)
	after := next.Keys()
	for i, k := range merged.Keys() {
		if !k.Reloadable {
			continue
		}
		_ = k.value.set(after[i].Text()) // already validated
		delete(merged.origins, k.Name)
		if origin, set := next.origins[k.Name]; set {
			merged.origins[k.Name] = origin
		}
	}
	return &merged
}
