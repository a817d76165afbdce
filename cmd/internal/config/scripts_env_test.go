package config

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestVariablesKeepCommas(t *testing.T) {
	c, want := Default(), []string{"REGIONS=eu,us", "PEM=a\nb"}
	c.Scripts.Env = want
	k := c.Key("script_env")
	if err := k.value.set(k.Text()); err != nil || !slices.Equal(c.Scripts.Env, want) {
		t.Errorf("got %q, %v, want %q", c.Scripts.Env, err, want)
	}
}

// TestVariablesAreSecret checks that script_env values are redacted in the displayed configuration, in change reports
// and in errors.
func TestVariablesAreSecret(t *testing.T) {
	was, is := new(Config), new(Config)
	is.Scripts.Env = []string{"KEY=hush"}
	said := fmt.Sprint(was.Changes(is))
	for _, k := range is.Keys() {
		if k.Name != "script_env" {
			continue
		}
		said += k.Redacted() + k.value.quote("KEY=hush")
		for _, wrong := range []string{"hush", "KEY=a,hush", `["a,hush"]`} {
			err := k.value.set(wrong)
			if err == nil {
				t.Errorf("%s is taken", wrong)
			}
			said += fmt.Sprint(err)
		}
	}
	if strings.Contains(said, "hush") || strings.Count(said, "KEY=xxxxx") != 2 {
		t.Error(said)
	}
}
