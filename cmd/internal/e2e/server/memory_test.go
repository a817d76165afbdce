package server_test

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/netio/client"
)

// At memory_limit, a server rejects new data, stops growing and keeps serving reads. It accepts writes again once
// boards are deleted.
func TestMemoryLimitRefusesBeforeTheServerDies(t *testing.T) {
	t.Parallel()
	const limit = 64 << 20
	dir := t.TempDir()
	// Run a binary built without the race detector, because writing 64 MiB of records is too costly with the detector
	// on.
	addr, server := program.StartCommand(t, exec.Command(program.Path(t),
		program.ServeArgs(dir, "--memory-limit", fmt.Sprint(limit))...))
	ctx, cancel := context.WithTimeout(t.Context(), program.Patience)
	defer cancel()
	throng, err := process.Running(addr, filepath.Join(dir, "server.key"))
	if err != nil {
		t.Fatal(err)
	}
	c, err := throng.Dial(ctx, client.Options{HelloIn: program.Patience})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()

	boards := fillMemory(ctx, t, throng)
	if boards < 2 { // usually 6 boards fit, but the Raft log uses a varying share of the limit
		t.Errorf("refused after %d boards", boards)
	}
	if rss := residentBytes(t, server.Pid); rss > rssFactor*limit {
		t.Errorf("%d MiB are resident, with a limit of %d MiB", rss>>20, limit>>20)
	}
	info, err := c.BoardInfo(ctx, leaderboard.InfoRequest{Board: boardName(0)})
	if err != nil || info.Records != recordsEach {
		t.Errorf("a read gives %+v, %v", info, err)
	}
	for i := range boards {
		if _, err := c.DeleteBoard(ctx, leaderboard.DeleteRequest{Board: boardName(i)}); err != nil {
			t.Fatal(err)
		}
	}
	// The client retries until the write is accepted.
	if err := fillBoard(ctx, c, boards); err != nil {
		t.Errorf("after the boards were deleted: %v", err)
	}
}

// A server above memory_limit rejects new sessions. The stored records alone exceed the limit, because a server that
// has only just reached it may accept sessions again after a garbage collection.
func TestMemoryLimitRefusesSessions(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	serve := func(t *testing.T, flags ...string) string { // without the race detector, as above
		addr, _ := program.StartCommand(t, exec.Command(program.Path(t), program.ServeArgs(dir, flags...)...))
		return addr
	}
	if !t.Run("store 36 MiB", func(t *testing.T) {
		c := program.DialBackend(t, serve(t), dir)
		for i := range 9 {
			program.Must(t, fillBoard(t.Context(), c, i))
		}
	}) {
		return
	}
	addr, admin, _ := strings.Cut(serve(t, "--memory-limit", "32MiB", "--http-addr", "127.0.0.1:0"), " http=")
	program.Eventually(t, "the server reports that its memory is full", func() bool {
		_, body := program.Fetch(t, admin, "/readyz", "")
		return strings.Contains(body, "memory_limit")
	})
	late, err := program.Dial(t.Context(), addr, client.Options{Credential: client.Custom("late-comer")})
	if err == nil {
		late.Close()
	}
	if !strings.Contains(fmt.Sprint(err), "memory_limit") {
		t.Errorf("a new login gives %v", err)
	}
}

const (
	recordsEach = 1000
	// rssFactor is the allowed ratio of resident memory to memory_limit. The binary and the storage engine are large
	// compared with such a small limit.
	rssFactor = 3
)

func boardName(i int) string { return fmt.Sprintf("full/%d", i) }

// fillMemory creates and fills boards until the server reaches its memory limit, and returns the number of boards.
func fillMemory(ctx context.Context, t *testing.T, throng *process.Throng) (boards int) {
	t.Helper()
	// Unlike a deadline, Patience ends only calls that are rejected, not calls that are slow.
	c, err := program.Dial(ctx, throng.Addr, client.Options{
		Credential: client.ServerKey(throng.Key), Patience: 2 * time.Second, PingEvery: program.Patience})
	program.Must(t, err)
	defer c.Close()
	for ; err == nil; boards++ {
		err = fillBoard(ctx, c, boards)
	}
	if !strings.Contains(err.Error(), "RESOURCE_EXHAUSTED") || !strings.Contains(err.Error(), "memory_limit") {
		t.Fatalf("board %d: %v", boards-1, err)
	}
	return boards
}

// fillBoard creates a board and fills it with records of large metadata.
func fillBoard(ctx context.Context, c *client.Client, number int) error {
	name := boardName(number)
	_, err := c.CreateBoard(ctx, leaderboard.CreateRequest{Board: name})
	if err != nil && fault.CodeOf(err) != fault.AlreadyExists {
		return err
	}
	b := c.Batch()
	note := strings.Repeat("x", 4096)
	for i := range recordsEach {
		b.Submit(leaderboard.SubmitRequest{Board: name, Score: int64(i), Metadata: note,
			Owner: grid.UserID("test", fmt.Sprint(i))})
	}
	return b.Do(ctx)
}

// residentBytes returns a process's resident memory.
func residentBytes(t *testing.T, pid int) int64 {
	t.Helper()
	b, err := os.ReadFile(fmt.Sprintf("/proc/%d/statm", pid))
	if err != nil {
		t.Fatal(err)
	}
	var size, resident int64
	if _, err := fmt.Sscan(string(b), &size, &resident); err != nil {
		t.Fatal(err)
	}
	return resident * int64(os.Getpagesize())
}
