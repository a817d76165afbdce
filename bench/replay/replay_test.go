package replay

import (
	"cmp"
	"go/version"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"
)

func output(t *testing.T, cmd *exec.Cmd) string {
	t.Helper()
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %v\n%s", cmd.Args, err, out)
	}
	return strings.TrimSpace(string(out))
}

// fitting returns a toolchain with the deterministic runtime. The edits must fit the version of Go in go.mod.
func fitting(t *testing.T) *Toolchain {
	toolchain, err := New(t.TempDir(), nil)
	if err != nil {
		t.Fatal(err)
	}
	if toolchain.Unfit == nil {
		return toolchain
	}
	supported := output(t, exec.Command("go", "list", "-m", "-f", "go{{.GoVersion}}"))
	if version.Lang(supported) != version.Lang(runtime.Version()) {
		t.Skip(toolchain.Unfit)
	}
	t.Fatal(toolchain.Unfit)
	return nil
}

func TestOneSeedGivesOneRun(t *testing.T) {
	binary := filepath.Join(t.TempDir(), "disorder")
	output(t, fitting(t).Command("test", "-c", "-vet=off", "-o", binary, "./testdata/disorder"))
	run := func(seed string) string {
		cmd := exec.Command(binary, "-seed", seed)
		cmd.Env = append(os.Environ(), "GOMAXPROCS=1")
		return strings.TrimSuffix(output(t, cmd), "PASS")
	}
	first := run("1")
	for range 5 {
		if again := run("1"); again != first {
			t.Fatalf("one run gave\n%sand another\n%s", first, again)
		}
	}
	other := run("2")
	if strings.Count(other, "\n") != 6 {
		t.Fatalf("want six hashes:\n%s", other)
	}
	for line := range strings.Lines(other) {
		hash := strings.Fields(line)[1]
		if strings.Contains(first, hash) {
			t.Errorf("two seeds gave %s", line)
		}
	}
}

func TestToolchainInTheModuleCache(t *testing.T) {
	fitting(t)
	goroot := output(t, exec.Command("go", "env", "GOROOT"))
	cache := t.TempDir()
	cached := filepath.Join(cache, "toolchain")
	if err := os.Symlink(goroot, cached); err != nil {
		t.Fatal(err)
	}
	t.Setenv("GOMODCACHE", cache)
	t.Setenv("GOROOT", cached)
	t.Chdir(t.TempDir())
	toolchain, err := New(t.TempDir(), nil)
	if err != nil || toolchain.Unfit != nil {
		t.Fatalf("%+v: %v", toolchain, err)
	}
	files := output(t, toolchain.Command("list", "-f", "{{.GoFiles}}", "runtime"))
	if !strings.Contains(files, "replay.go") {
		t.Errorf("the runtime is unchanged: %s", files)
	}
}

func TestEditsThatDoNotFit(t *testing.T) {
	fitting(t)
	good := editList
	defer func() { editList = good }()
	for reason, edit := range map[string]string{
		`"func missing" occurs 0 times`: "@ runtime/proc.go\n- func missing",
		"undefined: replayPoke":         "@ runtime/rand.go\n- replayPeek\n+ replayPoke",
	} {
		editList = good + edit
		toolchain, err := New(t.TempDir(), nil)
		if err != nil || toolchain.Unfit == nil || !strings.Contains(toolchain.Unfit.Error(), reason) {
			t.Fatalf("%+v, %v; want the reason %s", toolchain, err, reason)
		}
		build := output(t, toolchain.Command("list", "-f", "{{context.BuildTags}} {{.GoFiles}}", "runtime"))
		if strings.Contains(build, "replay") {
			t.Errorf("the build does not use the ordinary runtime: %s", build)
		}
	}
}

// A map would lose entries if some code hashed its keys in the ordinary way.
func TestEveryHashIsReplaced(t *testing.T) {
	goroot := fitting(t).goroot
	edited, err := editRuntime(t.TempDir(), goroot)
	if err != nil {
		t.Fatal(err)
	}
	// These are for keys without addresses, or only print.
	exempt := regexp.MustCompile(`_(test|fast32|faststr|debug)\.go$`)
	// The code for keys of 64 bits calls the hash functions directly.
	directCall := regexp.MustCompile(`= memHash\w*AES\(`)
	paths, _ := filepath.Glob(filepath.Join(goroot, "src/internal/runtime/maps/*.go"))
	for _, path := range slices.DeleteFunc(paths, exempt.MatchString) {
		original, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		source := cmp.Or(edited[path], string(original))
		if strings.Contains(source, ".Hasher(") {
			t.Errorf("%s does not use replayHash", path)
		}
		if len(directCall.FindAllString(source, -1)) != strings.Count(source, "replaySameHash(") {
			t.Errorf("%s does not use replaySameHash before each direct call of a hash function", path)
		}
	}
}
