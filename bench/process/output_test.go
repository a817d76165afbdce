package process

import (
	"fmt"
	"strings"
	"testing"
)

func TestTailKeepsCauseOfCrash(t *testing.T) {
	var out tail
	fmt.Fprint(&out, "a log line\npanic: ")
	fmt.Fprint(&out, "the cause\n", strings.Repeat("another goroutine\n", LogTailBytes))
	if got := out.String(); !strings.HasPrefix(got, "panic: the cause\n") || len(got) != LogTailBytes {
		t.Errorf("kept %d bytes: %.100s", len(got), got)
	}
}
