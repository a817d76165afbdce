package docs

import (
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// A figure is a number in digits, or a count in words. Names such as p99 are not figures.
var figures = regexp.MustCompile(`\b(\d[\d,]*(\.\d+)?|two|three|four|five|six|seven|eight|nine|ten)\b`)

// TestReadmeOrder checks that the README gets a reader started before it explains the design.
func TestReadmeOrder(t *testing.T) {
	rest := prose(t, "README.md")
	for _, want := range []string{
		"(netio/typescript/README.md)", "(netio/csharp/README.md)", "(docs/start/godot.md)", "(docs/start/sdks.md)",
		`<img src="docs/start/crash.png"`, "`make test`",
		"\n## A game that survives a crash\n", "\n## How it works\n", "\n## Grow while players play\n",
	} {
		before, after, found := strings.Cut(rest, want)
		if !found {
			t.Fatalf("%q is missing, or comes too early", want)
		}
		if strings.Contains(before, "\n## ") {
			t.Errorf("another section comes before %q", want)
		}
		rest = after
	}
}

// TestReadmeHeadlines checks that each headline is one sentence with one figure, which Benchmarks has too.
func TestReadmeHeadlines(t *testing.T) {
	const roundingMax = 0.05 // a headline has at most two significant digits
	sources := []struct {
		pattern string  // finds the result in Benchmarks
		perUnit float64 // how many of the result's units make one of the headline's
	}{
		{`\| Players per core \| [\d,]+ \| ([\d,]+) \| [\d,]+ \|`, 1},
		{`\| Relative to Nakama \| \| \**([\d.]+) ×`, 1},
		{`That ratio of \**([\d.]+)`, 1},
		{`a leader is killed.* and ([\d.]+) s \|`, 1},
		{`\| Write p99 \| [^|]+ \| \**([\d.]+) ms`, 1},
		{`the empty node has [^|]+ \| [^|]+ \| ([\d,]+) MiB`, 1024},
	}
	benchmarks := prose(t, "docs/reference/benchmarks.md")
	headlines := strings.Split(section(t, "README.md", "Performance"), "\n- ")[1:]
	if len(headlines) != len(sources) {
		t.Fatalf("the README has %d headlines, but %d have a source", len(headlines), len(sources))
	}
	for i, source := range sources {
		headline := strings.Join(strings.Fields(headlines[i]), " ")
		if strings.Contains(headline, ". ") {
			t.Errorf("%q has more than one sentence", headline)
		}
		claimed := figures.FindAllString(headline, -1)
		if len(claimed) != 1 {
			t.Errorf("%q has the figures %q, want one", headline, claimed)
			continue
		}
		result := regexp.MustCompile(source.pattern).FindStringSubmatch(benchmarks)
		if result == nil {
			t.Errorf("nothing in Benchmarks matches %q", source.pattern)
			continue
		}
		measured := number(t, result[1]) / source.perUnit
		if math.Abs(number(t, claimed[0])/measured-1) > roundingMax {
			t.Errorf("%q differs from the result in Benchmarks, %g", headline, measured)
		}
	}
}

// TestLimitationsStartWithTen checks that the limitations which matter most come first, including TCP's.
func TestLimitationsStartWithTen(t *testing.T) {
	const limitations, heading = "docs/reference/limitations.md", "The ten that matter most"
	all := headings.FindAllString(prose(t, limitations), -1)
	if slices.Index(all, "## "+heading) != 1 {
		t.Errorf("%q must follow the title, but the headings are %q", heading, all)
	}
	first := section(t, limitations, heading)
	items := regexp.MustCompile(`(?m)^\d+\. `).FindAllString(first, -1)
	if len(items) != 10 {
		t.Errorf("%q has %d items", heading, len(items))
	}
	if !strings.Contains(first, "capacity is limited by TCP") {
		t.Errorf("%q does not say that TCP limits a node's capacity", heading)
	}
}

// section returns the prose under a second-level heading of a page.
func section(t *testing.T, page, heading string) string {
	t.Helper()
	_, rest, found := strings.Cut(prose(t, page), "\n## "+heading+"\n")
	if !found {
		t.Fatalf("%s has no section %q", page, heading)
	}
	text, _, _ := strings.Cut(rest, "\n## ")
	return text
}

// number parses a number that may have commas between its thousands.
func number(t *testing.T, text string) float64 {
	t.Helper()
	n, err := strconv.ParseFloat(strings.ReplaceAll(text, ",", ""), 64)
	if err != nil {
		t.Fatal(err)
	}
	return n
}
