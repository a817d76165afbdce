package root

import (
	"io"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/grid/manual"
)

// The longest lists that may have no groups.
const (
	ungroupedCommandsMax = 12
	ungroupedFlagsMax    = 18
)

var (
	commandLine = regexp.MustCompile(`^  ([a-z][a-z-]*) +[A-Z]`)
	flagLine    = regexp.MustCompile(`^  (?:-\w,|   ) --([a-z0-9-]+)`)
	headingLine = regexp.MustCompile(`^([A-Z].*):$`)
)

// output runs a command line that must succeed, and returns what it prints.
func output(t *testing.T, args ...string) string {
	t.Helper()
	var stdout, stderr strings.Builder
	if code := Run("test", args, &stdout, &stderr); code != 0 || stderr.Len() > 0 {
		t.Fatalf("throng %q: exit code %d: %s", args, code, &stderr)
	}
	return stdout.String()
}

// eachHelp calls check with every visible command and its help.
func eachHelp(t *testing.T, check func(cmd *cobra.Command, help string)) {
	t.Helper()
	root := newRoot(versionInfo{Version: "test"}, nil)
	root.SetOut(io.Discard)
	root.SetArgs([]string{"--help"})
	if err := root.Execute(); err != nil { // adds Cobra's own commands
		t.Fatal(err)
	}
	var visit func(*cobra.Command)
	visit = func(cmd *cobra.Command) {
		var help strings.Builder
		root.SetOut(&help)
		cmd.InitDefaultHelpFlag()
		cmd.HelpFunc()(cmd, nil)
		check(cmd, help.String())
		for _, sub := range cmd.Commands() {
			if !sub.Hidden {
				visit(sub)
			}
		}
	}
	visit(root)
}

// lists returns the names in the lines of help that match item, both in order and by heading.
func lists(help string, item *regexp.Regexp) (all []string, byHeading map[string][]string) {
	byHeading = map[string][]string{}
	heading := ""
	_, help, _ = strings.Cut(help, "\nUsage:\n") // the description may contain tables
	for line := range strings.SplitSeq(help, "\n") {
		if m := headingLine.FindStringSubmatch(line); m != nil {
			heading = m[1]
		} else if m := item.FindStringSubmatch(line); m != nil && heading != "" && heading != "Examples" {
			all = append(all, m[1])
			byHeading[heading] = append(byHeading[heading], m[1])
		}
	}
	return all, byHeading
}

func TestHelpListsEachCommandOnceInItsGroup(t *testing.T) {
	eachHelp(t, func(cmd *cobra.Command, help string) {
		shown, byHeading := lists(help, commandLine)
		grouped := len(cmd.Groups()) > 0 || len(shown) > ungroupedCommandsMax
		var want []string
		for _, sub := range cmd.Commands() {
			if sub.Hidden {
				continue
			}
			want = append(want, sub.Name())
			if grouped && !slices.Contains(byHeading[sub.GroupID], sub.Name()) {
				t.Errorf("%s is not listed under a task: add it with cli.AddCommands", sub.CommandPath())
			}
		}
		slices.Sort(shown)
		if !slices.Equal(shown, want) {
			t.Errorf("%s lists %q, want %q", cmd.CommandPath(), shown, want)
		}
	})
}

func TestHelpListsEachFlagOnce(t *testing.T) {
	eachHelp(t, func(cmd *cobra.Command, help string) {
		var want []string
		cmd.Flags().VisitAll(func(f *pflag.Flag) {
			if !f.Hidden {
				want = append(want, f.Name)
			}
		})
		shown, byHeading := lists(help, flagLine)
		slices.Sort(shown)
		if !slices.Equal(shown, want) {
			t.Errorf("%s lists %q, want %q", cmd.CommandPath(), shown, want)
		}
		if n := len(byHeading["Flags"]); n > ungroupedFlagsMax {
			t.Errorf("%s has %d flags in one list: use cli.GroupFlags", cmd.CommandPath(), n)
		}
	})
}

func TestHelpHasNoPlaceholders(t *testing.T) {
	placeholder := regexp.MustCompile(`^Call the |\boperations$|^\S*$`) // or a single word
	eachHelp(t, func(cmd *cobra.Command, _ string) {
		if placeholder.MatchString(cmd.Short) {
			t.Errorf("%s: %q: describe the command, or comment its operation", cmd.CommandPath(), cmd.Short)
		}
		cmd.Flags().VisitAll(func(f *pflag.Flag) {
			if strings.HasPrefix(f.Usage, strings.ReplaceAll(f.Name, "-", "_")+" (`") {
				t.Errorf("%s --%s: %q: comment the request's field", cmd.CommandPath(), f.Name, f.Usage)
			}
		})
	})
}

func TestHelpKeepsTheOrderOfATask(t *testing.T) {
	_, byHeading := lists(output(t, "admin", "--help"), commandLine)
	want := []string{"reshard", "watch", "pause", "resume", "cancel"}
	if got := byHeading["Reshard a running cluster"]; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestServeHelpStartsWithCommonFlags(t *testing.T) {
	help := output(t, "serve", "--help")
	_, byHeading := lists(help, flagLine)
	common := byHeading["Common flags"]
	if len(common) != 12+1 { // and --help
		t.Errorf("the common flags are %q: want a dozen, and the others in serveFlagGroups", common)
	}
	const screenLines = 35
	firstScreen := strings.Join(strings.Split(help, "\n")[:screenLines], "\n")
	if shown, _ := lists(firstScreen, flagLine); !slices.Equal(shown, common) {
		t.Errorf("the first screen has %q, want %q", shown, common)
	}
}

func TestHelpListsKeysUnderTheirSections(t *testing.T) {
	for _, path := range [][]string{{"serve"}, {"config", "show"}} {
		_, byHeading := lists(output(t, append(path, "--help")...), flagLine)
		for _, section := range config.Default().Sections() {
			shown := slices.Concat(byHeading["Common flags"], byHeading[section.Title])
			for _, key := range section.Keys {
				if !slices.Contains(shown, key.Flag()) {
					t.Errorf("%s does not list --%s under %q", path, key.Flag(), section.Title)
				}
			}
		}
	}
}

func TestCompletionIsListed(t *testing.T) {
	if shown, _ := lists(output(t, "--help"), commandLine); !slices.Contains(shown, "completion") {
		t.Errorf("the help lists only %q", shown)
	}
	if script := output(t, "completion", "bash"); !strings.Contains(script, "__start_throng") {
		t.Errorf("the script is %.200q", script)
	}
}

func TestSuggestions(t *testing.T) {
	for args, want := range map[string]string{
		"reload":                      "did you mean 'throng script reload'?",
		"lua":                         "'throng script'",
		"lua check modules":           "did you mean 'throng script check'?",
		"lua test m --lua-env A=1":    "did you mean 'throng script test'?",
		"admin show":                  "'throng admin wallet show'?", // and not the groups whose help says "show"
		"typescript check":            "did you mean 'throng script check'?",
		"admin lua":                   "'throng script'",
		"admin lua reload":            "did you mean 'throng script reload'?",
		"admin lua status -o json":    "did you mean 'throng script status'?",
		"serve --lua-timeout 1s":      "did you mean --script-timeout?",
		"serve --lua-dir=m":           "did you mean --script-dir?",
		"cluster --lua-dir m":         "did you mean --script-dir?",
		"script check --lua-env A=1":  "did you mean --script-env?",
		"admin status --http nowhere": "did you mean --http-addr?",
	} {
		var stderr strings.Builder
		code := Run("test", strings.Fields(args), io.Discard, &stderr)
		if code != 2 || !strings.Contains(stderr.String(), want) {
			t.Errorf("throng %s: exit code %d and %q, want 2 and %q", args, code, &stderr, want)
		}
	}
}

func TestHelpLinksToTheRunningRelease(t *testing.T) {
	manual.SetVersion("v1.2.3")
	t.Cleanup(func() { manual.SetVersion("") })
	links := 0
	eachHelp(t, func(cmd *cobra.Command, help string) {
		links += strings.Count(help, "/blob/v1.2.3/")
		if strings.Contains(help, manual.Main) {
			t.Errorf("the help of %s links to the main branch", cmd.CommandPath())
		}
	})
	if links == 0 {
		t.Error("no help links to the release")
	}
}
