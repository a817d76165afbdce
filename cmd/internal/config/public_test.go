package config

import (
	"strings"
	"testing"
)

func TestPublicValuesHaveNoSecrets(t *testing.T) {
	values := map[string]string{
		"api_key": "swordfish", "extra_api_keys": "swordfish", "http_key": "swordfish", "script_env": "A=swordfish",
		"database_url":   "postgres://ada:swordfish@db/game",
		"script_sql_url": "postgres://db/game?password=swordfish",
		"events_url":     "https://swordfish@hooks.test/swordfish?t=swordfish",
	}
	for _, k := range Default().Keys() {
		value, secret := values[k.Name]
		if !secret {
			if k.Public() != k.Text() {
				t.Errorf("the default of %s is shown as %q", k.Name, k.Public())
			}
			continue
		}
		if err := k.set(&entry{text: value}); err != nil || strings.Contains(k.Public(), "swordfish") {
			t.Errorf("%s is shown as %q, %v", k.Name, k.Public(), err)
		}
	}
}
