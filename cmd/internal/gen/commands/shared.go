package main

import (
	"fmt"
	"slices"
	"strings"
)

// A set is a group of flags that several commands have. The page describes it once.
type set struct {
	name  string
	from  string   // a command that has the set, and whose help describes it
	flags []string // the flags' names
	notes []string // the first words of each paragraph of help that belongs to the flags
}

var sets = []set{
	{name: "Output", from: "throng version", flags: []string{"output"}},
	{name: "Connection", from: "throng admin status",
		flags: []string{"http-addr", "admin-token-file"}, notes: []string{"The node's address"}},
	{name: "Confirmation", from: "throng admin board delete", flags: []string{"yes"}},
	{name: "Pagination", from: "throng admin score list", flags: []string{"limit", "cursor"}},
	{name: "Object owner", from: "throng admin storage get", flags: []string{"user", "global"}},
	{name: "Temporary data", from: "throng bench all", flags: []string{"dir"}},
	{name: "Running server", from: "throng bench chat",
		flags: []string{"server-key-file", "tls", "tls-ca-file"}},
	{name: "Redis comparison", from: "throng bench peer redis",
		flags: []string{"addr", "members", "only", "rounds", "seconds"},
		notes: []string{"Redis and Valkey run", "--addr uses"}},
	{name: "Simulated players", from: "throng bench scale",
		flags: []string{"friends", "room-size", "in-memory", "report"}},
}

// help is a command's description and flags, or the part of them that belongs to a set.
type help struct {
	paragraphs []string
	flags      []flag
}

func (c *command) help() help {
	return help{strings.Split(strings.TrimSpace(c.Long), "\n\n"), slices.Clone(c.Flags)}
}

// find returns the set's paragraphs and flags.
func (s *set) find(commands []command) (part help, _ error) {
	at := slices.IndexFunc(commands, func(c command) bool { return c.Path == s.from })
	if at < 0 {
		return part, fmt.Errorf("flag set %q: there is no command %q", s.name, s.from)
	}
	all := commands[at].help()
	for _, name := range s.flags {
		i := slices.IndexFunc(all.flags, func(f flag) bool { return f.Name == name })
		if i < 0 {
			return part, fmt.Errorf("flag set %q: %s has no flag --%s", s.name, s.from, name)
		}
		part.flags = append(part.flags, all.flags[i])
	}
	for _, note := range s.notes {
		i := slices.IndexFunc(all.paragraphs, func(p string) bool {
			return strings.HasPrefix(p, note)
		})
		if i < 0 {
			return part, fmt.Errorf("flag set %q: %s has no paragraph %q", s.name, s.from, note)
		}
		part.paragraphs = append(part.paragraphs, all.paragraphs[i])
	}
	return part, nil
}

// cut removes part from h and reports true, if h has all of it. A flag with another default or help
// text does not count, so a link to a set never hides a difference.
func (h *help) cut(part help) bool {
	paragraphs, hasParagraphs := without(h.paragraphs, part.paragraphs)
	flags, hasFlags := without(h.flags, part.flags)
	if !hasParagraphs || !hasFlags {
		return false
	}
	h.paragraphs, h.flags = paragraphs, flags
	return true
}

// without returns the items of all that are not in some, and whether all had each item of some.
func without[T comparable](all, some []T) (rest []T, complete bool) {
	rest = slices.DeleteFunc(slices.Clone(all), func(x T) bool { return slices.Contains(some, x) })
	return rest, len(rest) == len(all)-len(some)
}

// original returns the command with the fewest words that has the same arguments, description and
// flags as c. That is c itself, unless c is another name for a command.
func (c *command) original(commands []command) *command {
	for i := range commands {
		o := &commands[i]
		if o.depth() < c.depth() && o.Long == c.Long && o.arguments() == c.arguments() &&
			slices.Equal(o.Flags, c.Flags) {
			c = o
		}
	}
	return c
}

// depth returns the number of words after "throng" in the command's name.
func (c *command) depth() int { return strings.Count(c.Path, " ") }

// arguments returns the part of the usage line that is neither the command's name nor its flags.
func (c *command) arguments() string {
	return strings.TrimSuffix(strings.TrimPrefix(c.Usage, c.Path), " [flags]")
}
