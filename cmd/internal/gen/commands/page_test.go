package main

import (
	"strings"
	"testing"
)

func TestPage(t *testing.T) {
	got := render(t, nil,
		command{
			Path: "throng serve", Short: "Serve", Usage: "throng serve DIR [flags]",
			Long:    "Serve. See 'throng config'\nand --all.\n\n  ready\n\nIn <data-dir>/admin.token.",
			Example: "  throng serve\n  throng serve --all",
			Flags: []flag{
				{Name: "all", Shorthand: "a", Help: "a | b"},
				{Name: "dir", Value: "path", Default: "./data", Help: "where"},
				{Name: "n", Value: "number", Default: "0", Help: "how many (default five)"},
				{Name: "addr", Value: "host:port", Help: "whence", Section: "Clients"},
			},
		},
		command{
			Path: "throng config", Usage: "throng config [flags]", Long: "Kinds:\n  a\n  b", Example: "  throng config",
		},
		command{Path: "throng config show", Short: "Show", Long: "Show.", Flags: []flag{{Name: "d", Section: "Node"}}},
	)
	contains(t, got,
		"\n- [`serve`](#throng-serve): Serve\n", "\n  - [`show`](#throng-config-show): Show\n",
		"\n## throng serve\n\n```text\nthrong serve DIR [flags]\n```\n\nServe. See `throng config` and `--all`.\n\n"+
			"```text\nready\n```\n\nIn `<data-dir>/admin.token`.\n\n- `-a, --all`: a | b\n"+
			"- `--dir path`: where (default `./data`)\n- `--n number`: how many (default five)\n\n"+
			"Shared flags: every [configuration key](configuration.md)",
		"```sh parsed\nthrong serve\nthrong serve --all\n```\n",
		"\n## throng config\n\nKinds:\n\n```text\na\nb\n```\n\n### throng config show\n"+
			"\nShow.\n\nShared flags: every [configuration key](configuration.md)")
	if strings.Contains(got, "\n# throng\n") || strings.Contains(got, "whence") {
		t.Error(got)
	}
}

func TestSharedFlags(t *testing.T) {
	addr, token := flag{Name: "addr", Help: "where"}, flag{Name: "token", Help: "who"}
	otherAddr := flag{Name: "addr", Help: "where", Default: "here"}
	got := render(t, []set{{"The node", "throng a", []string{"addr", "token"}, []string{"It connects"}}},
		command{Path: "throng a", Long: "A.\n\nIt connects.", Flags: []flag{addr, {Name: "own", Help: "mine"}, token}},
		command{Path: "throng b", Long: "B.\n\nIt connects.", Flags: []flag{otherAddr, token}},
		command{Path: "throng c", Long: "C.", Flags: []flag{addr, token}},
		command{Path: "throng c old", Long: "C.", Flags: []flag{addr, token}},
		command{Path: "throng c other", Long: "C.", Flags: []flag{addr}},
		command{Path: "throng c file", Usage: "throng c file FILE", Long: "C.", Flags: []flag{addr, token}},
	)
	contains(t, got,
		"\n### The node\n\nIt connects.\n\n- `--addr`: where\n- `--token`: who\n",
		"\n## throng a\n\nA.\n\n- `--own`: mine\n\nShared flags: [The node](#the-node).\n",
		"\nB.\n\nIt connects.\n\n- `--addr`: where (default `here`)\n- `--token`: who\n\n## throng c\n",
		"\nC.\n\n- `--addr`: where\n- `--token`: who\n\n### throng c old\n\nThe same as [`throng c`](#throng-c).\n",
		"\n### throng c other\n\nC.\n", "\n### throng c file\n\n```text\nthrong c file FILE\n")
}

func TestOutdatedSet(t *testing.T) {
	for want, s := range map[string]set{
		`no command "throng b"`: {from: "throng b"},
		"no flag --addr":        {from: "throng a", flags: []string{"addr"}},
		`no paragraph "It"`:     {from: "throng a", notes: []string{"It"}},
	} {
		_, err := page([]command{{Path: "throng"}, {Path: "throng a"}}, []set{s})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func render(t *testing.T, sets []set, commands ...command) string {
	t.Helper()
	got, err := page(append([]command{{Path: "throng"}}, commands...), sets)
	if err != nil {
		t.Fatal(err)
	}
	return got
}

func contains(t *testing.T, got string, wanted ...string) {
	t.Helper()
	for _, want := range wanted {
		if !strings.Contains(got, want) {
			t.Errorf("the page is missing\n%s\nit is\n%s", want, got)
		}
	}
}

func TestProse(t *testing.T) {
	p := newProse([]string{"throng", "throng backup", "throng backup verify"})
	for text, want := range map[string]string{
		"as throng backup verify does":    "as `throng backup verify` does",
		"throng backup, throng and it":    "`throng backup`, throng and it",
		"the node's HTTP port, which's":   "the node's HTTP port, which's",
		"set --verify=false, or THRONG_X": "set `--verify=false`, or `THRONG_X`",
		"or else $THRONG_CONFIG":          "or else `$THRONG_CONFIG`",
		"with -o json, in data_dir":       "with `-o json`, in `data_dir`",
		"it has <data_dir>/token.keys.":   "it has `<data_dir>/token.keys`.",
	} {
		if got := p.marked(text); got != want {
			t.Errorf("%q became %q", text, got)
		}
	}
}
