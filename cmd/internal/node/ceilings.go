package node

import (
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/core/metrics"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/directory"
	"github.com/thronggrid/throng/grid/gift"
	"github.com/thronggrid/throng/grid/index"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/manual"
	"github.com/thronggrid/throng/grid/matchmaker"
	"github.com/thronggrid/throng/grid/party"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/presence/follow"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/grid/tournament/catalog"
	"github.com/thronggrid/throng/grid/turn"
	"github.com/thronggrid/throng/netio"
	"github.com/thronggrid/throng/netio/nakama/envelope"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/forward"
	"github.com/thronggrid/throng/shard/meta"
)

// ceiling is a fixed limit that a growing game can reach, and how much of it is used.
type ceiling struct {
	name        string
	limit, used int64
}

func ceilingMetrics(r *metrics.Registry, all []ceiling) {
	for r, c := range metrics.Each(r, all) {
		r.With("ceiling", c.name).Gauge("throng_ceiling_used_ratio", "Used share of a fixed "+
			"limit, where 1 is full; "+
			manual.Page("operate/memory.md")+" lists them. A per-slot limit "+
			"reports the fullest slot on this node.", float64(c.used)/float64(c.limit))
	}
}

// usage holds the statistics of the node's components that have ceilings.
type usage struct {
	edge    netio.Stats
	matches authoritative.Stats
	indexes []index.Stats
	gifts   *gift.Deliverer

	caches          cacheSizes
	accountTurnover int64
}

func (n *Node) usage() *usage {
	gifts, _ := n.services.Gifts.(*gift.Deliverer)
	return &usage{edge: n.edge.Stats(), matches: n.matches.Stats(), indexes: n.indexes.Stats(),
		gifts: gifts, caches: n.cacheSizes(), accountTurnover: n.core.AccountTurnover()}
}

// ceilingsOf declares the ceilings, given the node's usage and the combined sizes of its slots.
// Each ceiling needs a row in docs/operate/memory.md.
func ceilingsOf(u *usage, z *slot.Sizes) (all []ceiling) {
	add := func(name string, limit, used int64) { all = append(all, ceiling{name, limit, used}) }
	fullest := func(category string) int64 { return z.FullestOf(category).Count }

	add("matchmaker_tickets", matchmaker.TicketsMax, fullest("tickets"))
	add("matchmaker_bytes", matchmaker.PoolBytesMax, z.FullestOf("tickets").Bytes)
	add("directory", directory.EntriesPerHomeMax,
		fullest("listed_matches")+fullest("listed_parties"))
	add("tournaments", catalog.EntriesMax, fullest("tournaments"))
	add("jobs", job.WaitingMax, fullest("jobs"))
	gifts, listed := u.gifts.Active()
	add("gifts", gift.ActiveMax, gifts)
	add("gift_lists", gift.ListedMax, listed)
	add("backend_sessions", session.SessionsOfServersMax, z.Backends)

	add("request_ids", slot.ClientsMax, z.FullestRequests.Count)
	add("outbox_bytes", slot.OutboxBytesMax, z.FullestOutbox.Bytes)
	add("board_records", leaderboard.BoardRecordsMax, fullest("records"))
	add("stream_presences", presence.MembersMax, fullest("presences"))
	add("nakama_room", envelope.PresencesMax, int64(u.edge.Crowd))
	add("status_changes", follow.RatedChanges, int64(u.edge.Follows.Rate))
	add("node_followers", follow.FollowersMax, int64(u.edge.Follows.Followers))
	add("status_mirror", u.caches.statuses, u.edge.Follows.MirrorNeeds)
	add("account_cache", u.caches.accounts, u.accountTurnover)

	add("accounts", account.RowsMax, max(fullest("accounts"), fullest("names")))
	add("sessions", session.SessionsPerSlotMax, fullest("sessions"))
	add("refresh_tokens", session.SpentPerSlotMax, fullest("tokens"))
	add("streams", presence.StreamsPerSlotMax, fullest("streams"))
	add("channels", chat.ChannelsPerSlotMax, fullest("channels"))
	add("boards", leaderboard.BoardsPerSlotMax, fullest("boards"))
	add("parties", party.PartiesPerSlotMax, fullest("parties"))
	add("turn_matches", turn.SlotMatchesMax, fullest("turn_matches"))
	add("authoritative_matches", authoritative.MatchesPerSlotMax, fullest("authoritative_matches"))

	add("node_matches", authoritative.MatchesPerNodeMax, int64(u.matches.Running))
	largestIndex := 0
	for _, x := range u.indexes {
		largestIndex = max(largestIndex, x.Bytes)
	}
	add("storage_index_bytes", index.BytesMax, int64(largestIndex))
	return all
}

// clusterCeilings is like ceilingsOf, for the limits of the topology and of forwarding between
// nodes.
func clusterCeilings(t *meta.Topology, f forward.Stats) []ceiling {
	return []ceiling{
		{"nodes", meta.NodesMax, int64(len(t.Nodes))},
		{"node_numbers", meta.NumberMax, int64(t.Numbers)},
		{"shard_numbers", shard.ShardsMax, int64(len(t.Shards))},
		{"node_streams", forward.SetsMax, int64(f.Sets)},
	}
}

// spareNodes returns the number of live nodes in excess of the number of shards. That many nodes
// have no shard to lead.
func spareNodes(t *meta.Topology) (spare int) {
	for i := range t.Nodes {
		if t.Nodes[i].State == meta.Live && !t.Nodes[i].Drains {
			spare++
		}
	}
	for i := range t.Shards {
		if !t.Shards[i].Retired() {
			spare--
		}
	}
	return max(0, spare)
}
