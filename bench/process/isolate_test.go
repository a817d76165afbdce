package process

import (
	"os"
	"slices"
	"strings"
	"testing"
)

func TestIsolate(t *testing.T) {
	for _, variable := range os.Environ() { // restores the environment when the test ends
		if name, value, _ := strings.Cut(variable, "="); name != "" {
			t.Setenv(name, value)
		}
	}
	dropped := []string{"THRONG_CONFIG", "THRONG_JOIN", "PGHOST", "PGPORT", "AWS_PROFILE", "HTTP_PROXY", "https_proxy",
		"OTEL_EXPORTER_OTLP_ENDPOINT", "NOTIFY_SOCKET", "GOOGLE_APPLICATION_CREDENTIALS", "NOT_INVENTED_YET"}
	for _, name := range append(dropped, "GOTRACEBACK", "PGPASSWORD", "THRONG_SHARDS") {
		t.Setenv(name, "live")
	}
	before, err := Isolate([]string{"PGPASSWORD", "THRONG_SHARDS=4"})
	if err != nil || !slices.Contains(before, "HTTP_PROXY=live") {
		t.Errorf("the earlier environment is incomplete: %v", err)
	}
	for _, name := range dropped {
		if _, found := os.LookupEnv(name); found {
			t.Errorf("%s was kept", name)
		}
	}
	for name, want := range map[string]string{"GOTRACEBACK": "live", "PGPASSWORD": "live", "THRONG_SHARDS": "4"} {
		if got := os.Getenv(name); got != want {
			t.Errorf("%s is %q, want %q", name, got, want)
		}
	}
}
