package config

import (
	"strings"
	"testing"
)

func TestConsoleKeys(t *testing.T) {
	for variable, want := range map[string]string{
		"THRONG_CONSOLE_URL=https://ops.test/console": "without a path",
		"THRONG_OIDC_ISSUER=http://localhost.test":    "https://",
		"THRONG_OIDC_ISSUER=https://id.test":          "also needs THRONG_CONSOLE_URL",
		"THRONG_OIDC_ROLES=helpdesk=boss":             "VALUE=ROLE",
	} {
		if _, err := Load(new(Flags).Sources([]string{variable})); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", variable, err, want)
		}
	}
	if got := (&Console{URL: "https://Ops.test:443/"}).Origin(); got != "https://ops.test" {
		t.Errorf("the origin is %q", got)
	}
}
