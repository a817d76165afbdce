package suite

import (
	"encoding/json"
	"io"
	"slices"
	"testing"

	"github.com/thronggrid/throng/bench/report"
)

// The rows have the names and units of the reports of release 7af55fc2 and of this one.
const oldReport, newReport = `{"metrics": [
	{"name": "chat 64×8 rate", "value": 100000, "unit": "1/s"},
	{"name": "submit 50×64 rate", "value": 1000, "unit": "1/s"},
	{"name": "submit 50×64 server CPU", "value": 2, "unit": "µs/op"},
	{"name": "submit 50×64 p99", "value": 10, "unit": "ms"},
	{"name": "submit 50×64 load CPU", "value": 1, "unit": "µs/op"},
	{"name": "goroutines of a node", "value": 100, "unit": ""},
	{"name": "restart", "value": 1, "unit": "s"},
	{"name": "faults", "value": 10, "unit": ""}],
"peers": [{"name": "redis", "metrics": [{"name": "chat 64×8 rate", "value": 90000, "unit": "1/s"}]}],
"targets": [
	{"id": "T2", "value": 3, "want": "≥ 2 × Nakama's logins"},
	{"id": "T3", "value": 5, "want": "≥ 5 × Redis"},
	{"id": "T2 CPU", "value": -10, "want": "≤ 60 µs beyond the bare connect"},
	{"id": "T14, errors", "value": 0, "want": "≤ 0 errors that players saw"},
	{"id": "T15 CPU", "value": 0, "want": "≤ 2 % of a core"}]}`, `{"metrics": [
	{"name": "chat 64×8 rate", "value": 89000, "unit": "1/s"},
	{"name": "submit 50×64 rate", "value": 900, "unit": "1/s"},
	{"name": "submit 50×64 server CPU", "value": 1, "unit": "µs/op"},
	{"name": "submit 50×64 p99", "value": 11.1, "unit": "ms"},
	{"name": "submit 50×64 load CPU", "value": 2, "unit": "µs/op"},
	{"name": "goroutines of a node", "value": 200, "unit": ""},
	{"name": "restart", "value": -1, "unit": "s"},
	{"name": "faults", "value": 20, "unit": ""}],
"peers": [{"name": "redis", "metrics": [{"name": "chat 64×8 rate", "value": 1, "unit": "1/s"}]}],
"targets": [
	{"id": "T2", "value": 6000, "want": "≥ 5300 logins/s"},
	{"id": "T3", "value": 4, "want": "≥ 3 × Redis"},
	{"id": "T2 CPU", "value": -20, "want": "≤ 60 µs beyond the bare connect"},
	{"id": "T14, errors", "value": 2, "want": "≤ 0 errors that players saw"},
	{"id": "T15 CPU", "value": 0, "want": "≤ 3 % of a core"}]}`

func TestCompare(t *testing.T) {
	var old, now report.Report
	for text, r := range map[string]*report.Report{oldReport: &old, newReport: &now} {
		if err := json.Unmarshal([]byte(text), r); err != nil {
			t.Fatal(err)
		}
	}
	own := len(now.Targets)
	compare("p", &now, &old)
	want := []string{
		"WORSE than the baseline: p: chat 64×8 rate, from 100,000 to 89,000 1/s",
		"WORSE than the baseline: p: submit 50×64 p99, from 10 to 11.1 ms",
		"not judged: p: submit 50×64 load CPU, from 1 to 2 µs/op",
		"WORSE than the baseline: p: goroutines of a node, from 100 to 200 ",
		"not judged: p: faults, from 10 to 20 ",
		"only in this release: p: T2, 6,000 logins/s",
		"WORSE than the baseline: p: T3, from 5 to 4 × Redis",
		"WORSE than the baseline: p: T14, errors, from 0 to 2 errors that players saw",
		"only in the baseline: p: restart, 1 s",
		"only in the baseline: p: T2, 3 × Nakama's logins",
	}
	if !slices.Equal(now.Notes, want) {
		t.Errorf("got %q, want %q", now.Notes, want)
	}
	var met []string
	for _, target := range now.Targets[own:] {
		if target.Met {
			met = append(met, target.ID)
		}
	}
	want = []string{"p: submit 50×64 rate", "p: submit 50×64 server CPU", "p: T2 CPU", "p: T15 CPU"}
	if err := now.WriteJSON(io.Discard); err != nil || !slices.Equal(met, want) || len(now.Targets) != own+9 {
		t.Errorf("want %q to be met among 9 targets, got %+v, %v", want, now.Targets[own:], err)
	}
}
