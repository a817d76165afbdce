package config

import (
	"cmp"

	"github.com/spf13/pflag"
)

// Flags collects the configuration flags of a command line.
type Flags struct {
	file     string
	settings []Setting
}

// AddFlags registers --config and a flag for each key. The result is filled in when the flags are
// parsed.
func AddFlags(flags *pflag.FlagSet) *Flags {
	f := &Flags{}
	flags.StringVar(&f.file, "config", "", "YAML configuration `file` (default $"+FileVariable+")")
	for _, k := range Default().Keys() {
		usage := k.Doc
		if within := k.Range(); within != "" {
			usage += "; allowed: " + within
		}
		option := flags.VarPF(&flagValue{flags: f, key: &k, text: k.Default()},
			k.Flag(), "", usage)
		if k.isBool() {
			option.NoOptDefVal = "true"
		}
	}
	return f
}

// Sources returns the inputs for Load: the configuration file's name, the given environment and the
// parsed flags.
func (f *Flags) Sources(environ []string) Sources {
	return Sources{File: cmp.Or(f.file, fileIn(environ)), Environ: environ, Flags: f.settings}
}

// IsListFlag reports whether a flag sets a key that is a list, so that repeating it appends.
func IsListFlag(f *pflag.Flag) bool {
	v, isKey := f.Value.(*flagValue)
	return isKey && v.key.isList()
}

// flagValue records a flag's value without validating it, so that Load can report all errors at
// once.
type flagValue struct {
	flags *Flags
	key   *Key
	text  string
}

func (v *flagValue) String() string { return v.text }

// Set implements pflag.Value.
func (v *flagValue) Set(text string) error {
	v.text = text
	v.flags.settings = append(v.flags.settings, Setting{Key: v.key.Name, Text: text})
	return nil
}

// Type implements pflag.Value. The help shows a flag of type "bool" without an argument.
func (v *flagValue) Type() string {
	if v.key.isBool() {
		return "bool"
	}
	return v.key.Type()
}
