package config

import (
	"fmt"
	"strings"
	"testing"

	"github.com/spf13/pflag"
)

func TestCheckHost(t *testing.T) {
	for host, want := range map[string]bool{
		"api.example.com": true, "localhost": true, "10.0.0.1": true, "::1": true, "fd00::1": true,
		"https://api.example.com": false, "api.example.com:443": false, "*.example.com": false,
		"api.example.com/path": false, "[::1]": false, "10.0.0.256": false, "a b": false,
	} {
		if err := checkHost(host); (err == nil) != want {
			t.Errorf("%s: %v", host, err)
		}
	}
}

func TestOldNamesOfKeys(t *testing.T) {
	set := pflag.NewFlagSet("", pflag.ContinueOnError)
	flags := AddFlags(set)
	file := written(t, "lua_dir: game\nscript_timeout: 1s\n")
	args := []string{"--config", file, "--lua-http-private", "--lua-env=A=1", "--script-env=B=2"}
	if err := set.Parse(args); err != nil {
		t.Fatal(err)
	}
	c, err := Load(flags.Sources([]string{"THRONG_LUA_TIMEOUT=2s"}))
	if err != nil {
		t.Fatal(err)
	}
	s := c.Scripts
	got := fmt.Sprintln(s.Dir, s.Timeout, s.HTTPPrivate, s.Env, c.Origin("script_timeout").Of("script_timeout"))
	if got != "game 2s true [A=1 B=2] env THRONG_LUA_TIMEOUT\n" {
		t.Error(got)
	}
	for text, want := range map[string]string{
		"lua_timeout: soon":         ":1: lua_timeout",
		"lua_dir: a\nscript_dir: b": ":2: script_dir is another name for lua_dir",
	} {
		if _, err := Load(Sources{File: written(t, text)}); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
