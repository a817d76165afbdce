package server_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/needs"
	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/netio/client"
)

// TestAStopOnAFullDisk checks that a node shuts down cleanly while writes wait for disk space, and loses no
// acknowledged write.
func TestAStopOnAFullDisk(t *testing.T) {
	t.Parallel()
	mount := mountSmall(t, "size=64m")
	data, room := filepath.Join(mount, "data"), []string{"--disk-free-min", "1MiB", "--ballast-bytes", "1MiB"}
	submit := leaderboard.SubmitRequest{Board: "full", Owner: grid.ID{1}, Score: 1}
	acked := int64(0)
	t.Run("stopped", func(t *testing.T) {
		addr, http := program.ServeHTTP(t, data, room...) // test cleanup stops the node and checks its exit code
		c := program.DialBackend(t, addr, data)
		create := leaderboard.CreateRequest{Board: "full", Operator: leaderboard.Incr}
		if _, err := c.CreateBoard(t.Context(), create); err != nil {
			t.Fatal(err)
		}
		for program.Scrape(t, http).Values["throng_disk_full"] == 0 {
			fillUp(t, filepath.Join(mount, "filler"))
			briefly(t, func(ctx context.Context) {
				if _, err := c.Submit(ctx, submit); err == nil {
					acked++
				}
			})
			briefly(t, func(ctx context.Context) { // logins still cause disk writes when scores are rejected
				guest, err := program.Dial(ctx, addr, client.Options{Credential: client.Custom("one-guest")})
				if err == nil {
					_ = guest.Close()
				}
			})
		}
	})
	if err := os.Remove(filepath.Join(mount, "filler")); err != nil {
		t.Fatal(err)
	}
	c := program.DialBackend(t, program.Serve(t, data, room...), data)
	page, err := c.Owners(t.Context(), leaderboard.OwnersRequest{Board: "full", Owners: []grid.ID{{1}}})
	if err != nil || acked > 0 && (len(page.Records) != 1 || page.Records[0].Score < acked) {
		t.Errorf("after a start: %+v, %v; %d submits were acknowledged", page.Records, err, acked)
	}
	for _, err := c.Submit(t.Context(), submit); err != nil; _, err = c.Submit(t.Context(), submit) {
		if fault.Of(err).Code != fault.ResourceExhausted { // expected until the node has reserved disk space again
			t.Fatal(err)
		}
	}
}

// mountSmall mounts a small tmpfs until the test ends.
func mountSmall(t *testing.T, size string) (dir string) {
	t.Helper()
	dir = t.TempDir()
	if err := syscall.Mount("tmpfs", dir, "tmpfs", 0, size); err != nil {
		needs.Met(t, fmt.Errorf("only root may mount: %w", err))
	}
	t.Cleanup(func() {
		if err := syscall.Unmount(dir, syscall.MNT_DETACH); err != nil {
			t.Error(err)
		}
	})
	return dir
}

// briefly calls f with a short timeout.
func briefly(t *testing.T, f func(context.Context)) {
	ctx, stop := context.WithTimeout(t.Context(), 200*time.Millisecond)
	defer stop()
	f(ctx)
}

// fillUp grows a file until the disk is full.
func fillUp(t *testing.T, file string) {
	t.Helper()
	f, err := os.OpenFile(file, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	for block := make([]byte, 1<<20); len(block) >= 1<<12; {
		if n, err := f.Write(block); errors.Is(err, syscall.ENOSPC) {
			block = block[:len(block)/2]
		} else if err != nil {
			t.Fatal(n, err)
		}
	}
}
