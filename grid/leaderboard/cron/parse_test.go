package cron

import (
	"strings"
	"testing"
	"time"
)

// TestNakamaSyntax checks the first three due times after the start of 2026, for schedules that use Nakama's cron
// syntax.
func TestNakamaSyntax(t *testing.T) {
	for text, want := range map[string]string{
		"0 0 */14 * 1":          "26-01-05 26-01-12 26-01-15",
		"0 0 1 * */2":           "26-01-03 26-01-04 26-01-06",
		"0 0 */1 * 1":           "26-01-02 26-01-03 26-01-04",
		"0 0 */14 * *":          "26-01-15 26-01-29 26-02-01",
		" 0  0 ? * Monday":      "26-01-05 26-01-12 26-01-19",
		"0 0 * * 1/2":           "26-01-02 26-01-05 26-01-07",
		"0 0 L * *":             "26-01-31 26-02-28 26-03-31",
		"0 0 LW 1,3,5 *":        "26-01-30 26-03-31 26-05-29",
		"0 0 1W 2,4,august *":   "26-02-02 26-04-01 26-08-03",
		"0 0 * * 5L":            "26-01-30 26-02-27 26-03-27",
		"0 0 * * 7#5":           "26-03-29 26-05-31 26-08-30",
		"0 0 1 1 * 2030,2099":   "30-01-01 99-01-01",
		"10/30 5 4 */9 * FRI *": "26-01-01T04:05:10 26-01-01T04:05:40 26-01-02T04:05:10",
	} {
		if err := Check(text); err != nil {
			t.Errorf("%q: %v", text, err)
		}
		var got []string
		for at := int64(1767225600); len(got) < 3; {
			next, found := Next(Normalize(text), at)
			if !found {
				break
			}
			if prev, _ := Prev(Normalize(text), next); len(got) > 0 && prev != at {
				t.Errorf("%q before %d: %d, want %d", text, next, prev, at)
			}
			at = next
			got = append(got, strings.TrimSuffix(time.Unix(at, 0).UTC().Format("06-01-02T15:04:05"), "T00:00:00"))
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%q: %v, want %s", text, got, want)
		}
	}
}

func TestInvalidSchedules(t *testing.T) {
	for text, want := range map[string]string{
		"0 0 * *": "give minute", "* * * * * * * *": "give minute", "60 * * * * * *": "not a second",
		"*/0 * * * *": "not a minute", "0 22-2 * * *": "not a hour", "0 0 32W * *": "day of the month",
		"0 0 * L *": "not a month", "0 0 * * 1#6": "day of the week", "0 0 * * 8/2": "day of the week",
		"0 0 * * * 1": "not a year", "0 0 30 2 *": "on no day", "0 0 29 2 * 2027": "on no day",
		strings.Repeat("0,", 60) + "0 0 * * *": "at most 128",
	} {
		if err := Check(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", text, err, want)
		}
	}
}

func TestForNakama(t *testing.T) {
	for text, want := range map[string]string{
		"": "", " @DAILY": "@daily", "00 04 1,L JAN-jun ?": "00 04 1,L JAN-jun ?",
		"*/59 */23 * * 7L":      "*/59 */23 * * 7L",
		"*/60 3/24 */32 */13 *": "0 3 1 1 *", "0 0 * * 5-7": "0 0 * * 5,6,7", "0 0 * * 1/7": "0 0 * * 1",
		"000 0 * 03-10 01,02#01": "00 0 * 3-10 1,2#1", "*/60 0 0 1 1 * 02030/60": "0 0 0 1 1 * 2030,2090",
	} {
		if got, ok := ForNakama(text); got != want || !ok {
			t.Errorf("%q: got %q, %v, want %q", text, got, ok, want)
		}
	}
	if _, ok := ForNakama("0 0 */2 * 1"); ok {
		t.Error("Nakama would reset on odd days and on Mondays, instead of on odd Mondays")
	}
}
