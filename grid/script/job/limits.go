package job

import "time"

// The limits of this feature.
const (
	SchedulesMax    = 1000     // scheduled functions
	NameBytesMax    = 256      // the name of a handler or schedule
	HistoryBytesMax = 32 << 20 // a job's writes, plus its reads before the last write
	DataBytesMax    = 64 << 10 // the Data of a MatchTask

	// AttemptsMax is how often a failing step runs before an operator must decide.
	AttemptsMax = 6
	// ScheduleUnsettledMax is the number of a schedule's unsettled jobs at which it pauses.
	ScheduleUnsettledMax = 100
)

// At these limits, a Room refuses new work. Work that was accepted earlier may exceed them.
const (
	WaitingMax    = 1 << 24 // jobs in any state
	UnsettledMax  = 100_000 // unsettled jobs
	QueueBytesMax = 1 << 30 // the data, histories and errors of all jobs
)

// waitingLimit returns how many jobs may be queued or running at a level below stepLevel.
func waitingLimit(level uint64) int {
	if level < 3 {
		return 1 << 18
	}
	return WaitingMax
}

const (
	// stepLevel is the feature level from which jobs have data, are retried and are never dropped.
	stepLevel = 8
	// turnQueueMax is the queue length from which TurnDue jobs are dropped.
	turnQueueMax = 1 << 17
	// subjectBytesMax limits the length of Job.Subject. It must fit the longest board name.
	subjectBytesMax = 512
	// lease is how long a job stays reserved for a runner after the runner's last command.
	lease = 5 * time.Second
	// renewEvery is how often a runner renews its lease.
	renewEvery = time.Second
	// pieceBytes is the most job history, in bytes, that one command or reply carries.
	pieceBytes = 256 << 10
	// failureBytes cuts off the error that is stored with a failed step.
	failureBytes = 1000
	// retryDelay is the delay before retrying a call that got no reply.
	retryDelay = 200 * time.Millisecond
)
