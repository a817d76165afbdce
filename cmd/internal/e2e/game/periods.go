package game

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process/program"
)

const periodsModule = `local nk = require("nakama")
local function player(name) return (nk.authenticate_custom("login-of-" .. name, name, true)) end
nk.register_rpc(function(_, board)
  nk.leaderboard_create(board, false, "desc", "best", "0 0 * * *")
  local expiry
  for score, name in ipairs({"ann", "dan", "eve", "ren"}) do
    expiry = nk.leaderboard_record_write(board, player(name), name, 100 + score).expiry_time
  end
  for score = 1, 32 do
    nk.leaderboard_record_write(board, nk.uuid_v4(), "filler", score, 0, {replay = string.rep("x", 50000)})
  end
  return nk.json_encode(expiry)
end, "fill")
nk.register_rpc(function(_, board) nk.leaderboard_record_write(board, player("eve"), "eve", 1) return "0" end, "play")
nk.register_rpc(function() nk.account_update_id(player("ren"), nil, "renamed") return "0" end, "rename")
nk.register_rpc(function(_, p)
  p = nk.json_decode(p)
  local names = {}
  for i, r in ipairs((nk.leaderboard_records_list(p.board, nil, 4, nil, p.expiry))) do names[i] = r.username end
  return nk.json_encode(table.concat(names, " "))
end, "top")`

// Periods creates daily boards whose closed periods are large enough to get files of their own.
type Periods struct {
	Flags []string  // for the nodes
	End   time.Time // of the closed periods; set by Fill
	dir   string
}

// PeriodRecords is the number of records in each of the periods.
const PeriodRecords = 36

// The first four usernames in each period, before and after the changes that Periods describes.
const (
	TopAtFirst = "ren eve dan ann"
	// TopChanged is after Rename, a shadow ban of eve and the deletion of dan.
	TopChanged = "renamed ann filler filler"
)

// NewPeriods writes the module that Periods needs.
func NewPeriods(t testing.TB) *Periods {
	t.Helper()
	p := &Periods{dir: t.TempDir()}
	modules := filepath.Join(p.dir, "modules")
	program.Must(t, os.Mkdir(modules, 0o700))
	program.Must(t, os.WriteFile(filepath.Join(modules, "main.lua"), []byte(periodsModule), 0o600))
	p.Flags = []string{"--script-dir", modules, "--script-timeout", "1m", "--http-key", "periods",
		"--swap-after", "1s", "--test-faults", filepath.Join(p.dir, "faults")}
	// Noon keeps a real midnight from splitting a period.
	now := time.Now()
	noon := now.Truncate(day).Add(day + day/2)
	p.setClock(t, noon.Sub(now))
	return p
}

const day = 24 * time.Hour

func (p *Periods) setClock(t testing.TB, ahead time.Duration) {
	t.Helper()
	file := filepath.Join(p.dir, "faults")
	program.Must(t, os.WriteFile(file+".new", fmt.Appendln(nil, ahead.Microseconds(), 0), 0o600))
	program.Must(t, os.Rename(file+".new", file))
}

func (p *Periods) call(t testing.TB, addr, rpc, body string, reply any) error {
	text, err := program.Caller{Addr: addr}.Call(t.Context(), "POST",
		"/v2/rpc/"+rpc+"?unwrap&http_key=periods", body)
	if err != nil {
		return err
	}
	return json.Unmarshal([]byte(text), reply)
}

// Fill creates the boards and closes a period of each. It returns once a snapshot in each of the
// data directories refers to their files. The nodes must have one shard.
func (p *Periods) Fill(t testing.TB, addr string, dirs []string, boards ...string) {
	t.Helper()
	var end int64
	for _, board := range boards {
		program.Must(t, p.call(t, addr, "fill", board, &end))
	}
	p.End = time.Unix(end, 0).UTC()
	p.setClock(t, time.Until(p.End.Add(time.Hour)))
	for _, dir := range dirs {
		program.Eventually(t, "a snapshot refers to the periods' files", func() bool {
			files := modified(dir, "segments/0/*.seg")
			snapshots := modified(dir, "snapshots/0/*.snap")
			return len(files) == len(boards) && len(snapshots) > 0 && slices.Max(snapshots) >= slices.Max(files)
		})
	}
}

func modified(dir, pattern string) (times []int64) {
	files, _ := filepath.Glob(filepath.Join(dir, pattern)) // the pattern is valid
	for _, file := range files {
		if info, err := os.Stat(file); err == nil {
			times = append(times, info.ModTime().UnixNano())
		}
	}
	return times
}

// Truncate damages the file of every period in a data directory.
func (p *Periods) Truncate(t testing.TB, dir string) {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(dir, "segments/0/*.seg"))
	program.Must(t, err)
	for _, file := range files {
		program.Must(t, os.Truncate(file, 100))
	}
}

// Play gives eve a score in a board's current period.
func (p *Periods) Play(t testing.TB, addr, board string) {
	t.Helper()
	program.Must(t, p.call(t, addr, "play", board, new(int)))
}

// Rename changes the username ren.
func (p *Periods) Rename(t testing.TB, addr string) {
	t.Helper()
	program.Must(t, p.call(t, addr, "rename", "0", new(int)))
}

// Top returns the first usernames in a board's closed period.
func (p *Periods) Top(t testing.TB, addr, board string) (names string, err error) {
	err = p.call(t, addr, "top", fmt.Sprintf(`{"board":%q,"expiry":%d}`, board, p.End.Unix()), &names)
	return names, err
}

// AwaitTop waits until Top returns the given names.
func (p *Periods) AwaitTop(t testing.TB, addr, board, want string) {
	t.Helper()
	program.Await(t, "the period of "+board+" has "+want, func() error {
		got, err := p.Top(t, addr, board)
		if err == nil && got != want {
			return fmt.Errorf("it has %q", got)
		}
		return err
	})
}

// Name returns how messages name a board's closed period.
func (p *Periods) Name(board string) string {
	return fmt.Sprintf("the period of board %q that ended at %s", board, p.End.Format(time.RFC3339))
}
