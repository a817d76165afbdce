package docs

import (
	"math"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// headlineFigure finds the number in a headline's bold text. Names such as p99 are not numbers.
var headlineFigure = regexp.MustCompile(`\*\*[^*]*?\b(\d[\d,]*(?:\.\d+)?)\b`)

// TestReadmeHeadlines checks that each headline's figure agrees with Benchmarks.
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
		claimed := headlineFigure.FindStringSubmatch(headline)
		if claimed == nil {
			t.Errorf("%q has no figure in bold", headline)
			continue
		}
		result := regexp.MustCompile(source.pattern).FindStringSubmatch(benchmarks)
		if result == nil {
			t.Errorf("nothing in Benchmarks matches %q", source.pattern)
			continue
		}
		measured := number(t, result[1]) / source.perUnit
		if math.Abs(number(t, claimed[1])/measured-1) > roundingMax {
			t.Errorf("%q differs from the result in Benchmarks, %g", headline, measured)
		}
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
