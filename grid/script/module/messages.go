package module

import "github.com/thronggrid/throng/grid/script/job"

//codec:generate command required=1
type stageCommand struct {
	archive   []byte   `codec:"view"`  // the archive, or its first part
	checksums []string `codec:"bytes"` // the other parts; see parts.go
}

//codec:generate command
type commitCommand struct {
	version uint64
	plan    job.Plan
}

//codec:generate command
type abortCommand struct{ version uint64 }

//codec:generate command required=3 order=was,archive,plan
type publishCommand struct {
	stageCommand `codec:"inline"`
	was          uint64 // the version to replace
	plan         job.Plan
}

//codec:generate command
type uploadCommand struct {
	checksum, part string `codec:"bytes"`
}

// versionReply is the reply to every command: the highest version number assigned so far.
//
//codec:generate reply
type versionReply struct{ version uint64 }

//codec:generate command required=1
type archiveQuery struct{ version, index uint64 }

//codec:generate reply
type archiveReply struct {
	part string `codec:"bytes,view"`
	more bool   `codec:"omitempty"`
}
