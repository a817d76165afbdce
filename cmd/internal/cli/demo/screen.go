package demo

import (
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode"

	"golang.org/x/term"

	"github.com/thronggrid/throng/bench/demo"
)

// lineEvery is the interval between status lines when the output is not a terminal.
const lineEvery = 5 * time.Second

// ANSI escape sequences. screenOn switches to the alternate screen, hides the cursor and turns off
// line wrapping. lineEnd clears the rest of the line, and rest clears the rest of the screen.
const (
	screenOn  = "\x1b[?1049h\x1b[?25l\x1b[?7l"
	screenOff = "\x1b[?7h\x1b[?25h\x1b[?1049l"
	topLeft   = "\x1b[H"
	lineEnd   = "\x1b[K\r\n"
	rest      = "\x1b[K\x1b[J"
)

// screen is the demo's full-screen terminal display.
type screen struct {
	out   *os.File
	in    *os.File
	saved *term.State // terminal settings to restore; nil if the input is not a terminal

	digits chan int // digits that the user typed

	mu     sync.Mutex
	closed bool
}

// screenOf returns out as a file, and reports whether it is a terminal that supports cursor
// movement.
func screenOf(out io.Writer) (*os.File, bool) {
	f, ok := out.(*os.File)
	if !ok || os.Getenv("TERM") == "dumb" || !term.IsTerminal(int(f.Fd())) {
		return nil, false
	}
	return f, movesCursor(f)
}

// openScreen takes over the terminal until ctx ends, and calls quit on q or Ctrl-C. The goroutine
// that reads keys lives until the process exits, because a terminal read cannot be cancelled.
func openScreen(ctx context.Context, quit func(), out, in *os.File) (*screen, error) {
	s := &screen{out: out, in: in, digits: make(chan int, 1)}
	if fd := int(in.Fd()); term.IsTerminal(fd) {
		saved, err := term.MakeRaw(fd) // no line buffering or echo
		if err != nil {
			return nil, fmt.Errorf("set the terminal: %w", err)
		}
		s.saved = saved
		go s.readKeys(quit)
	}
	fmt.Fprint(out, screenOn)
	// Restore the terminal as soon as ctx ends. The final verification takes a while, and a second
	// signal during that time would exit without restoring it.
	context.AfterFunc(ctx, s.close)
	return s, nil
}

// readKeys sends typed digits to s.digits, dropping them if that channel is full. On q or Ctrl-C it
// calls quit and returns.
func (s *screen) readKeys(quit func()) {
	const ctrlC = 3
	key := make([]byte, 1)
	for {
		if _, err := s.in.Read(key); err != nil {
			return
		}
		switch k := key[0]; {
		case k == 'q' || k == 'Q' || k == ctrlC:
			quit()
			return
		case k >= '0' && k <= '9':
			select {
			case s.digits <- int(k - '0'):
			default:
			}
		}
	}
}

// close restores the terminal. It may be called more than once.
func (s *screen) close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return
	}
	s.closed = true
	fmt.Fprint(s.out, screenOff)
	if s.saved != nil {
		_ = term.Restore(int(s.in.Fd()), s.saved)
	}
}

// show makes the demo draw on this screen. Typing a digit kills or restarts the node with that
// number.
func (s *screen) show(o *demo.Options) { o.Draw, o.Toggle = s.draw, s.digits }

func (s *screen) draw(f demo.Frame) {
	_, rows, _ := term.GetSize(int(s.out.Fd())) // rows is 0 if the size is unknown
	text := strings.Join(fitting(screenText(&f), rows), lineEnd)
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.closed {
		fmt.Fprint(s.out, topLeft+text+rest)
	}
}

// fitting splits text into lines and drops lines until they fit in rows; 0 means no limit. It keeps
// the last three lines, which show how to connect to the server.
func fitting(text string, rows int) []string {
	lines := strings.Split(strings.TrimSuffix(text, "\n"), "\n")
	if rows <= 0 || len(lines) <= rows {
		return lines
	}
	last := min(3, rows-1)
	return slices.Concat(lines[:rows-last], lines[len(lines)-last:])
}

// screenText formats the demo's current statistics for the full-screen display.
func screenText(f *demo.Frame) string {
	var b strings.Builder
	keys := "q ends it"
	if n := len(f.Nodes); n > 0 {
		keys = fmt.Sprintf("1 to %d kill a node, and start it again; q ends it", n)
	}
	fmt.Fprintf(&b, "throng demo   %s   %s\n\n", f.Elapsed.Round(time.Second), keys)
	screenNodes(&b, f)
	fmt.Fprintf(&b, "  sessions          %8d   %d speak Throng's protocol, %d as Nakama's SDKs\n",
		f.Sessions, f.Sessions-f.SDKs, f.SDKs)
	fmt.Fprintf(&b, "  messages          %8.0f /s   on disk before they are acknowledged\n",
		f.Messages)
	fmt.Fprintf(&b, "  scores            %8.0f /s\n", f.Scores)
	fmt.Fprintf(&b, "  pushes            %8.0f /s\n", f.Pushes)
	fmt.Fprintf(&b, "  acknowledged in   %8s p50   %s p99\n", inMillis(f.P50), inMillis(f.P99))
	fmt.Fprintf(&b, "  lost              %8d      of %d messages read back, and of all scores\n\n",
		f.Lost, f.Found)
	b.WriteString("  the best\n")
	for i := range demo.TopMax {
		if i < len(f.Top) {
			r := f.Top[i]
			fmt.Fprintf(&b, "  %3d  %-12s %10d", r.Rank, printable(r.Name), r.Score)
		}
		b.WriteByte('\n')
	}
	b.WriteString("\n  in one of the rooms\n")
	for i := range demo.LinesMax {
		if i < len(f.Lines) {
			b.WriteString("  " + printable(f.Lines[i]))
		}
		b.WriteByte('\n')
	}
	fmt.Fprintf(&b, "\n  your own client:  %s\n", f.Addr)
	if f.KeyFile != "" {
		fmt.Fprintf(&b, "  the server key:   %s\n", f.KeyFile)
	}
	if f.Console != "" { // on its own line, so that it fits in 80 columns
		fmt.Fprintln(&b, f.Console)
	}
	return b.String()
}

// screenNodes writes the table of nodes. It writes nothing for a single server.
func screenNodes(b *strings.Builder, f *demo.Frame) {
	if len(f.Nodes) == 0 {
		return
	}
	b.WriteString("  node   state      leads   sessions\n")
	down := 0
	for _, n := range f.Nodes {
		fmt.Fprintf(b, "  %-6d %-8s ", n.Number, n.State)
		if n.State == demo.Serves {
			fmt.Fprintf(b, "%7d %10d", n.Leads, n.Sessions)
		} else {
			down++
		}
		b.WriteByte('\n')
	}
	longest := "none was killed yet"
	if 2*down >= len(f.Nodes) {
		longest = "no majority is left: nothing is acknowledged until more nodes run"
	} else if f.Kills > 0 {
		longest = fmt.Sprintf("%v was the longest wait of a bot since the last kill",
			f.Longest.Round(time.Millisecond))
	}
	fmt.Fprintf(b, "  %s\n\n", longest)
}

// lineText formats the demo's current statistics as one status line.
func lineText(f *demo.Frame) string {
	var nodes strings.Builder
	if len(f.Nodes) > 0 {
		fmt.Fprintf(&nodes, " kills=%d", f.Kills)
	}
	for _, n := range f.Nodes {
		fmt.Fprintf(&nodes, " node%d=%s", n.Number, n.State)
	}
	return fmt.Sprintf("%3.0f s  sessions=%d sdks=%d messages/s=%.0f scores/s=%.0f pushes/s=%.0f "+
		"p50=%s p99=%s lost=%d%s addr=%s", f.Elapsed.Seconds(), f.Sessions, f.SDKs, f.Messages,
		f.Scores, f.Pushes, inMillis(f.P50), inMillis(f.P99), f.Lost, &nodes, f.Addr)
}

func inMillis(d time.Duration) string { return fmt.Sprintf("%.1f ms", d.Seconds()*1000) }

// printable replaces control characters, because any user of a shared server can send a chat line.
func printable(s string) string {
	return strings.Map(func(r rune) rune {
		if !unicode.IsPrint(r) {
			return '?'
		}
		return r
	}, s)
}
