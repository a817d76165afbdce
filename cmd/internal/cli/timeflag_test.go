package cli

import (
	"testing"
	"time"
)

func TestParseTime(t *testing.T) {
	now := time.Date(2027, 3, 2, 12, 0, 0, 0, time.FixedZone("", 2*3600))
	for text, want := range map[string]string{
		"now":                           "2027-03-02T10:00:00Z",
		"30m":                           "2027-03-02T09:30:00Z",
		"1d":                            "2027-03-01T10:00:00Z",
		"1d 2h ago":                     "2027-03-01T08:00:00Z",
		"2027-03-01":                    "2027-03-01T00:00:00Z",
		"2027-03-01T04:00:00Z":          "2027-03-01T04:00:00Z",
		"2027-03-01T04:00:00.25+01:00":  "2027-03-01T03:00:00.25Z",
		"2027-03-01t04:00z":             "2027-03-01T04:00:00Z",
		"2027-03-01 04:00:05":           "2027-03-01T02:00:05Z",
		"2027-03-01T04:00":              "2027-03-01T02:00:00Z",
		"2027-03-01 04:00 UTC":          "2027-03-01T04:00:00Z",
		"2027-03-01 04:00:00 -0500":     "2027-03-01T09:00:00Z",
		"Mon, 01 Mar 2027 04:00:00 GMT": "2027-03-01T04:00:00Z",
	} {
		at, _, err := parseTime(text, Ago, now)
		if got := at.UTC().Format(time.RFC3339Nano); got != want || err != nil {
			t.Errorf("%q is %s, want %s: %v", text, got, want, err)
		}
	}
	for _, text := range []string{"", "30", "-2h", "2h from now", "03/01/2027", "2027-03-01 04:00 CET", "2027-02-30"} {
		if at, _, err := parseTime(text, Ago, now); err == nil {
			t.Errorf("%q was read as %v", text, at)
		}
	}
	if at, _, err := parseTime("2d", FromNow, now); err != nil || at.Sub(now) != 48*time.Hour {
		t.Errorf("2d from now is %v: %v", at, err)
	}
}
