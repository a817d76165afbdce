package main

import (
	"strings"
	"testing"
)

func TestPage(t *testing.T) {
	got := page([]command{{Path: "throng"},
		{"throng board", "Manage boards", "throng board [flags]"},
		{"throng board ranks", "Set ranks", "throng board ranks on|off [flags]"}})
	want := "--- |\n| `throng board` | Manage boards: `ranks on\\|off` |\n"
	if !strings.HasSuffix(got, want) {
		t.Errorf("the page does not end with\n%s\nit is\n%s", want, got)
	}
}
