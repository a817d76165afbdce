package admin

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/netio/admin"
	"github.com/thronggrid/throng/shard/cluster"
)

const (
	// digestsWait is the timeout for computing digests, which takes about as long as a snapshot.
	digestsWait = 10 * time.Minute
	// digestsPause is the initial polling interval. It doubles up to digestsPauseMax.
	digestsPause    = 20 * time.Millisecond
	digestsPauseMax = time.Second
	// digestsRetry is the initial delay before digests are requested again, in case a newly elected
	// leader missed the request. The delay doubles after each retry, so that replicas with a large
	// state get enough time to hash it.
	digestsRetry = 5 * time.Second
)

// digests makes the replicas of each shard compute a digest at the same log index. It returns the
// cluster's status once all reachable replicas have finished.
func digests(ctx context.Context, t *adminclient.Client) (*admin.Cluster, error) {
	ctx, cancel := context.WithTimeout(ctx, digestsWait)
	defer cancel()
	var before *admin.Cluster // cluster status at the last digest request; nil triggers a request
	again, asked := digestsRetry, time.Now()
	for pause := digestsPause; ; pause = min(2*pause, digestsPauseMax) {
		c, err := fetchStatus(ctx, t)
		if err == nil {
			err = checkDamage(c)
		}
		if err == nil && before != nil && digestsReady(before, c) {
			return c, nil
		}
		if time.Since(asked) > again {
			before, again = nil, 2*again
		}
		if err == nil && (before == nil || leadersMoved(before, c)) {
			before, asked = c, time.Now()
			_, err = fetchStatusOnce(ctx, t, http.MethodPost)
		}
		if err != nil {
			return nil, err
		}
		if !sleep(ctx, pause) {
			return nil, errors.New("the replicas did not compute their digests within " +
				digestsWait.String() + ": inspect the shards without --digests")
		}
	}
}

var errDamaged = errors.New("the replicas cannot be compared")

// checkDamage returns an errDamaged if a replica cannot read its data, and so has no digest.
func checkDamage(c *admin.Cluster) error {
	for _, p := range c.Problems {
		if p.Check == cluster.CheckDamage {
			return fmt.Errorf("%w: %s; %s", errDamaged, p.Text, p.Do)
		}
	}
	return nil
}

// leadersMoved reports whether the term of any Raft group has changed between two status reports.
// If so, the log entry that triggers the digests may have been lost with the old leader.
func leadersMoved(before, now *admin.Cluster) bool {
	return !slices.EqualFunc(before.Groups(), now.Groups(), func(a, b *admin.ClusterShard) bool {
		return a.Term == b.Term
	})
}

// digestsReady reports whether the requested digests are complete. In each shard with a leader, all
// reachable replicas must have a digest at the same log index. To exclude old digests, that index
// must be higher than the shard's applied index at the time of the request.
func digestsReady(before, now *admin.Cluster) bool {
	was, is := before.Groups(), now.Groups()
	if len(was) != len(is) {
		return false
	}
	// A replica behind a broken link answers, but never receives the request.
	broken := slices.ContainsFunc(now.Problems, func(p admin.Problem) bool {
		return p.Check == cluster.CheckLinks || p.Check == cluster.CheckCutOff
	})
	for i, s := range is {
		var at uint64
		for _, r := range s.Replicas {
			if !r.Answers || s.Leader == 0 ||
				broken && r.Lag > 0 && r.Applied <= was[i].Applied {
				continue
			}
			if r.DigestAt <= was[i].Applied || at != 0 && at != r.DigestAt {
				return false
			}
			at = r.DigestAt
		}
	}
	return true
}

// checkDigests returns an error if the replicas of any shard differ.
func checkDigests(c *admin.Cluster) error {
	for _, p := range c.Problems {
		if p.Check == "digests" {
			return exit.WithCode(fmt.Errorf("%s: %s", p.Text, p.Do), exit.Critical)
		}
	}
	return nil
}

// digestCell formats a shard's digest and its log index, or each replica's digest if they differ.
func digestCell(s *admin.ClusterShard) string {
	if s.Differ() {
		var each []string
		for _, r := range s.Replicas {
			each = append(each, fmt.Sprintf("%d: %s at %d", r.Node, cli.Dash(r.Digest), r.DigestAt))
		}
		return "DIFFER: " + strings.Join(each, ", ")
	}
	for _, r := range s.Replicas {
		if r.DigestAt != 0 {
			return fmt.Sprintf("%s at %d", r.Digest, r.DigestAt)
		}
	}
	return "-"
}
