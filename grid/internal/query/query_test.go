package query

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid/fault"
)

const label = `{"map":"cave","level":4,"below":-2.5,"open":true,"tags":["fast","fun"],"team":{"name":"the owls"},
	"since":"2026-02-01T10:00:00Z","mode":"a:b","none":null,"text":"4","star":"a*b","empty":"","ö":"größe"}`

// TestMatch checks which query strings match a sample JSON document.
func TestMatch(t *testing.T) {
	d := Flatten("label", label)
	for query, want := range map[string]bool{
		"": true, "*": true, " \t": true, "-*": false, "+*": true,
		"label.map:cave": true, "label.map:cav": false, "label.map:CAVE": false, `label.map:"cave"`: true,
		"+label.map:cave +label.level:4": true, "+label.map:cave +label.level:5": false,
		"label.map:hill": false, "label.map:hill label.level:4": true,
		"+label.map:cave label.level:5": true,
		"-label.map:hill":               true, "-label.map:cave": false, "-label.map:hill label.level:5": false,
		"label.level:4.0": true, "label.text:4": true, "label.text:4.0": false, `label.level:"4"`: true,
		"label.level:>=4": true, "label.level:>4": false, "label.level:<=4": true, "label.level:<4": false,
		"label.below:<-2": true, "label.below:-2.5": true, "label.below:>=-1e1": true, "label.text:>=4": false,
		"label.map:>=0": false, "label.none:*": false, "label.level:*": true, "label.level:?": false,
		"label.tags:fun": true, "label.tags:fast": true, "-label.tags:fun": false, "label.tags:slow": false,
		`label.team.name:"the owls"`: true, `label.team.name:the\ owls`: true, "label.team.name:owls": false,
		`label.since:>"2026-01-31"`: true, `label.since:<="2026-02-01T10:00:00Z"`: true,
		`label.since:<"2026-02-01 10:00:00"`: false, "label.since:>1": false,
		"label.open:T": true, "label.open:true": true, "label.open:F": false,
		"label.map:ca*": true, "label.map:*v?": true, "label.map:c?e": false, "label.map:*": true,
		`label.star:a\*b`: true, `label.star:a\*`: false, `label.map:c\*`: false,
		"label.map:/ca|hill|cave/": true, "label.map:/ca|av/": false, "label.map:/c.{2}e/": true,
		`label.mode:a\:b`: true, "label.mode:a:b": true, `label.mode:/a\:[bc]/`: true,
		`label.empty:""`: true, `label.map:""`: false, "label.ö:gr??e": true,
		"cave": true, "hill": false, "4": true, "owls": false, "label:cave": false, "map:cave": false,
	} {
		q, err := Parse(query)
		if err != nil {
			t.Errorf("%s: %v", query, err)
			continue
		}
		if _, is := q.Match(d); is != want {
			t.Errorf("%s holds: %v", query, is)
		}
	}
	for content, query := range map[string]string{
		"dragons": "label:dragons", "[1,2]": "+label:1 +label:2", `"x"`: "label:x", "": `label:""`,
	} {
		if q, _ := Parse(query); q == nil || !is(q, Flatten("label", content)) {
			t.Errorf("%s does not hold for %q", query, content)
		}
	}
}

func is(q *Query, d Document) bool {
	_, is := q.Match(d)
	return is
}

// TestScore checks that each matching term adds its boost to the score.
func TestScore(t *testing.T) {
	for query, want := range map[string]float64{
		"*": 1, "": 0, "+label.level:4": 1, "+label.level:4^0.5 label.map:cave^3 label.map:hill^9": 3.5,
		"-label.map:hill^5 label.map:cave": 1,
	} {
		q, err := Parse(query)
		if err != nil {
			t.Fatal(err)
		}
		if got, is := q.Match(Flatten("label", label)); got != want || !is {
			t.Errorf("%s: %v, %v", query, got, is)
		}
	}
}

// TestParseRefuses checks that malformed queries are rejected with the error's position.
func TestParseRefuses(t *testing.T) {
	for query, want := range map[string]string{
		"a b:":                          "character 5: something to look for is missing",
		"+":                             "character 2: something",
		"größe:4 :x":                    "character 9: a name is missing",
		`a:"x`:                          "character 3: the quotes are not closed",
		`a:"x"y`:                        "character 6: a space is missing",
		"a:>x":                          "character 4: \"x\" is no number",
		`a:>"x"`:                        "character 4: \"x\" is no number",
		"a:b~2":                         "character 4: ~",
		"a:b^x":                         "character 4: a ^",
		"a:b^-1":                        "character 4: a ^",
		"a:/(/":                         "character 3: a regular expression cannot be read: missing closing )",
		"a:/(a{100}){100}/":             "character 3: a regular expression",
		"a:/" + "(abc){400}" + "/":      "character 3: a regular expression of",
		"\xff":                          "not UTF-8",
		strings.Repeat("x", 8193):       "8193 bytes: use up to 8192",
		strings.Repeat("/a{490}/ ", 70): "more than 64000 steps together",
		strings.Repeat("x ", 257):       "character 513: there are more than 256 terms",
	} {
		_, err := Parse(query)
		if fault.CodeOf(err) != fault.InvalidArgument || !strings.Contains(err.Error(), want) {
			t.Errorf("%.50q: %v; want %s", query, err, want)
		}
	}
}

// TestShapes checks that AppendShape gives the same result for queries that differ only in values, bounds and optional
// terms.
func TestShapes(t *testing.T) {
	shapes := map[string]int{}
	for i, alike := range [][]string{
		{"", "a:1 b:2"},
		{"+a:x", `+a:"y z"`, "+a:1 b:2"},
		{"+b:x"}, {"-a:x"}, {"-a:y"}, {"+x"}, {"+y"},
		{"+a:>1 +b:x", "+a:>2^3 +b:y"},
		{"+a:<1 +b:x"}, {`+a:>"2026-01-31"`}, {`+a:>"2026-02-01"`},
		{"+a:x*"}, {"+a:y*"}, {"+a:/x/"},
	} {
		for j, text := range alike {
			q, err := Parse(text)
			if err != nil {
				t.Fatal(err)
			}
			shape := string(q.AppendShape(nil))
			if was, known := shapes[shape]; known != (j > 0) || known && was != i {
				t.Errorf("%q has the shape of set %d (%v), and is of %d", text, was, known, i)
			}
			shapes[shape] = i
		}
	}
}

// TestFits compares wildcard matching with equivalent regular expressions.
func TestFits(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		pattern := rapid.StringOfN(rapid.SampledFrom([]rune("aaöb*?")), 0, 8, -1).Draw(t, "pattern")
		text := rapid.StringOfN(rapid.SampledFrom([]rune("aöb")), 0, 12, -1).Draw(t, "text")
		w := word{raw: pattern}
		want := regexp.MustCompile("^" + strings.NewReplacer("*", ".*", "?", ".").Replace(pattern) + "$")
		if got := fits(w.pattern(), text); got != want.MatchString(text) {
			t.Fatalf("%q fits %q: %v", pattern, text, got)
		}
	})
}

// TestMatchMakesNoGarbage checks that Match does not allocate, because one request can call it for thousands of
// documents.
func TestMatchMakesNoGarbage(t *testing.T) {
	d := Flatten("label", label)
	q, err := Parse("+label.map:c*e +label.level:>=3 -label.tags:slow label.map:/ca(ve|p)/ label.open:T")
	if err != nil {
		t.Fatal(err)
	}
	if n := testing.AllocsPerRun(100, func() { q.Match(d) }); n > 0 {
		t.Errorf("%v allocations", n)
	}
}

// FuzzQuery checks that every query that parses can be evaluated. It also checks that making a query's terms required
// never makes it match more documents.
func FuzzQuery(f *testing.F) {
	for _, query := range []string{"+label.map:ca* -label.level:>=4^2 x", `label.ö:"a b"`, `a:/b|c/ a\:b`, "*"} {
		f.Add(query, label)
		f.Add(query, ` {"map" : "cave", "level":-4.5,"":"2026-01-31"}`)
	}
	for _, content := range []string{`{}`, `{"a":"b","a":1}`, `{"a":01}`, `{"a":1.}`, `{"a":1,}`,
		`{"a":1}}`, `{"a":"\n"}`} {
		f.Add("*", content)
	}
	byAll := func(a, b value) int { return strings.Compare(fmt.Sprint(a), fmt.Sprint(b)) }
	f.Fuzz(func(t *testing.T, query, content string) {
		q, err := Parse(query)
		steps, checked := Check(query)
		if (err == nil) != (checked == nil) || err == nil && steps != q.Steps() {
			t.Fatalf("%q: Parse says %v; Check %v, and %d steps", query, err, checked, steps)
		}
		if err != nil {
			if fault.CodeOf(err) != fault.InvalidArgument {
				t.Fatal(err)
			}
			return
		}
		d := Flatten("label", content)
		score, holds := q.Match(d)
		if score < 0 || !holds && score > 0 {
			t.Fatalf("%q: %v, %v", query, score, holds)
		}
		if holds && !q.ShapeHolds(d) {
			t.Fatalf("%q holds for %q, and its shape does not", query, content)
		}
		if want := decoded("label", content); d.bytes != want.bytes ||
			!slices.Equal(slices.SortedFunc(slices.Values(d.values), byAll),
				slices.SortedFunc(slices.Values(want.values), byAll)) {
			t.Fatalf("%q is %v, and for encoding/json %v", content, d, want)
		}
		strict := Query{terms: append([]term{}, q.terms...)}
		for i := range strict.terms {
			if strict.terms[i].sign == 0 {
				strict.terms[i].sign = '+'
			}
		}
		if is(&strict, d) && !holds {
			t.Fatalf("%q holds for %q only if all of its terms are demanded", query, content)
		}
	})
}

func BenchmarkMatch(b *testing.B) {
	d := Flatten("label", label)
	for _, query := range []string{"+label.map:cave +label.level:>=3", "+label.map:hill", "+label.map:/(ca|hi)+.*/"} {
		q, err := Parse(query)
		if err != nil {
			b.Fatal(err)
		}
		b.Run(query, func(b *testing.B) {
			for b.Loop() {
				q.Match(d)
			}
		})
	}
}
