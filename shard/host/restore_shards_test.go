package host

import (
	"testing"

	"github.com/thronggrid/throng/durable/backup"
	"github.com/thronggrid/throng/shard"
)

func TestBackupWithoutAShardIsRefused(t *testing.T) {
	table := backup.Setting{Key: TableSetting, Value: shard.NewTable(2).Append(nil)}
	sum := backup.Summary{Node: backup.Node{Settings: []backup.Setting{table}}}
	for shards, wantErr := range []bool{true, true, false} {
		if err := checkShards(&sum); (err != nil) != wantErr {
			t.Errorf("with %d of 2 shards: %v", shards, err)
		}
		sum.Parts = append(sum.Parts, backup.Part{Kind: backup.KindShard})
	}
}
