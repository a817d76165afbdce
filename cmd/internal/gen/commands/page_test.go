package main

import (
	"strings"
	"testing"
)

func TestPage(t *testing.T) {
	got := page([]command{{Path: "throng"},
		{"throng serve", "Start", "Run a node", "throng serve [flags]"},
		{"throng admin", "Operate", "Manage a node", "throng admin [flags]"},
		{"throng admin board", "Games", "Manage boards", "throng admin board [flags]"},
		{"throng admin board list", "", "List boards", "throng admin board list [flags]"},
		{"throng admin board ranks", "", "Set ranks", "throng admin board ranks on|off [flags]"},
		{"throng admin wipe", "Games", "Delete data", "throng admin wipe KIND... [flags]"}})
	const table = "\n\n| Command | Purpose and subcommands |\n| --- | --- |\n"
	want := "\n## throng\n\n### Start" + table + "| `throng serve` | Run a node |\n" +
		"\n### Operate" + table + "| `throng admin` | Manage a node: [see below](#throng-admin) |\n" +
		"\n## throng admin\n\n### Games" + table +
		"| `throng admin board` | Manage boards: `list`, `ranks on\\|off` |\n" +
		"| `throng admin wipe KIND...` | Delete data |\n"
	if !strings.HasSuffix(got, want) {
		t.Errorf("the page does not end with\n%s\nit is\n%s", want, got)
	}
}
