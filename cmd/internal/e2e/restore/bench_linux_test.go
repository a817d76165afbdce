package restore_test

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/durable/recordtest/postgres"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/storage"
)

var wholePlayers = flag.Int("whole.players", 10_000, "players in BenchmarkWholeBackup, a multiple of 1,000")

// BenchmarkWholeBackup logs the time and peak memory of a backup with records, and of restoring 1,000 players from it.
// It does so twice, with one and then three saves for each player.
func BenchmarkWholeBackup(b *testing.B) {
	ctx, dir, admin := b.Context(), b.TempDir(), program.FreeAddr(b)
	addr, server := program.Start(b, dir+"/data", "--http-addr", admin, "--log-level", "error",
		"--database-url", postgres.Start(b).Empty(b))
	addr, _, _ = strings.Cut(addr, " ")
	backend := program.DialBackend(b, addr, dir+"/data")
	app := program.Caller{Addr: addr, APIKey: program.APIKey, KeepAlive: true}
	program.Must(b, load.Each(ctx, *wholePlayers, 128, func(i int) error {
		// A saturated node sheds logins.
		return process.Retry(ctx, program.Patience, 10*time.Millisecond, func(ctx context.Context) error {
			_, err := app.Call(ctx, "POST", "/v2/account/authenticate/custom", fmt.Sprintf(`{"id":"player-%d"}`, i))
			return err
		})
	}))
	id := func(i int) grid.ID { return grid.UserID("custom", fmt.Sprint("player-", i)) }
	save := func(players int, key string) {
		program.Must(b, load.Each(ctx, players/100, 4, func(batch int) error {
			var all []storage.Object
			for i := range 100 {
				user := id(batch*100 + i)
				all = append(all, storage.Object{Collection: "saves", Key: key, Owner: user,
					Value: fmt.Sprintf(`{"at":%d,"of":"%v","rest":"%0120d"}`, time.Now().UnixNano(), user, i)})
			}
			_, err := backend.WriteObjects(ctx, all...)
			return err
		}))
	}
	measure := func(args ...string) {
		program.Must(b, os.WriteFile(fmt.Sprintf("/proc/%d/clear_refs", server.Pid), []byte("5"), 0))
		var said strings.Builder
		before, began, own := peakMiB(server), time.Now(), 0
		cmd := exec.Command("throng", append(args, "--http-addr", admin, "--admin-token-file", "data/admin.token")...)
		cmd.Dir, cmd.Stdout, cmd.Stderr = dir, &said, os.Stderr
		program.Must(b, cmd.Start())
		for n := peakMiB(cmd.Process); n >= 0; n = peakMiB(cmd.Process) {
			own = n
			time.Sleep(10 * time.Millisecond)
		}
		program.Must(b, cmd.Wait())
		lines := strings.Split(strings.TrimSpace(said.String()), "\n")
		b.Logf("%v: %.1f s; command %d MiB; server %d MiB, from %d; %s", args[:2], time.Since(began).Seconds(),
			own, peakMiB(server), before, lines[len(lines)-1])
	}
	var list []byte
	for i := range 1000 {
		list = fmt.Appendln(list, id(i))
	}
	program.Must(b, os.WriteFile(dir+"/players", list, 0o600))
	for _, keys := range []string{"a", "bc"} {
		for _, key := range keys {
			save(*wholePlayers, string(key))
		}
		measure("backup", keys)
		save(1000, "a")
		measure("admin", "damage", "restore", keys, "--players", "players", "--collection", "saves")
	}
}

// peakMiB returns the peak resident memory of a process, or -1 once it has ended.
func peakMiB(p *os.Process) int {
	status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", p.Pid))
	kib := -1
	fmt.Sscanf(string(regexp.MustCompile(`VmHWM:.*`).Find(status)), "VmHWM: %d", &kib)
	return kib >> 10
}
