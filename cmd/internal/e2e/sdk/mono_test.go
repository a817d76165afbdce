package sdk_test

import (
	"cmp"
	"flag"
	"slices"
	"sync"
	"testing"
)

var monoMode = flag.String("sdk.mono", "", `run the C# SDK on Mono instead of .NET: "jit" or "full-aot"`)

const monoDir = cSharpDir + "/.build/bin/Driver/release_netstandard2.1/"

// onMono returns the C# SDK's transports on Unity's runtime.
func onMono(mode string) []sdk {
	build, mono := buildCSharp, []string{"mono", monoDir + "Driver.dll"}
	if mode == "full-aot" {
		const dir = cSharpDir + "/.build/aot"
		mono = []string{"env", "MONO_PATH=" + dir, "mono", "--full-aot", dir + "/Driver.dll"}
		build = sync.OnceValue(func() error {
			return cmp.Or(buildCSharp(), run("", "bash", cSharpDir+"/Conformance~/aot.sh", monoDir, dir))
		})
	}
	return []sdk{
		{"mono-" + mode, "tcp://", build, append(slices.Clip(mono), "main-thread")},
		{"mono-" + mode + "-websocket", "ws://", build, append(slices.Clip(mono), "thread-pool")},
	}
}

// TestMono runs a part of the suite on Mono. "make test-mono" runs all of it.
func TestMono(t *testing.T) { testFeatures(t, onMono("jit")[:1]) }
