package nemesis

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/storage"
	"github.com/thronggrid/throng/netio/client"
)

// objectsEach is the number of storage objects per round. It is small so that batches of writes
// often conflict.
const objectsEach = 3

// lists holds the value of each storage object. Every batch of writes appends its number to the
// objects that it changes, so a single read reveals lost and duplicate batches.
type lists [objectsEach][]int

// objectSet is the model of a round's storage objects.
type objectSet struct {
	name string // name of the storage collection

	mu      sync.Mutex
	batches []batch // indexed by batch number
	known   lists   // the longest value of each object read or written so far
	acked   int
	found   verdict
}

type batch struct {
	objects []int // indexes of the objects that the batch writes, sorted
	failed  bool  // the server reported a definite failure
}

func (s *objectSet) begin(objects []int) (number int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.batches = append(s.batches, batch{objects: objects})
	return len(s.batches) - 1
}

// ack records that a batch of writes was acknowledged. The before argument holds the values that
// the writer had read. Each object written must now hold that value followed by the batch's number.
func (s *objectSet) ack(number int, before lists) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.acked++
	for _, o := range s.batches[number].objects {
		s.grow(o, append(slices.Clone(before[o]), number))
	}
}

func (s *objectSet) fail(number int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.batches[number].failed = true
}

// least returns how many batch numbers each object is known to hold. A later read must not return
// fewer.
func (s *objectSet) least() (n [objectsEach]int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for o, list := range s.known {
		n[o] = len(list)
	}
	return n
}

// read checks the object values that a client has read. Pass the result of calling s.least before
// the read began. An object that holds fewer batch numbers than that has lost a write.
func (s *objectSet) read(least [objectsEach]int, got lists) {
	s.mu.Lock()
	defer s.mu.Unlock()
	there := map[int][]int{} // maps a batch number to the objects that contain that number
	for o, list := range got {
		if len(list) < least[o] {
			s.lose("object %d has %d batches, and had %d before", o, len(list), least[o])
		}
		s.grow(o, list)
		for _, number := range list {
			there[number] = append(there[number], o)
		}
	}
	for number, objects := range there {
		s.check(number, objects)
	}
}

// grow checks that an object's list of batch numbers changes only by appending. The caller holds
// mu.
func (s *objectSet) grow(object int, list []int) {
	known := s.known[object]
	n := min(len(known), len(list))
	for i := range n {
		if known[i] != list[i] {
			s.lose("object %d has batch %d instead of batch %d", object, list[i], known[i])
			return
		}
	}
	if len(list) > n {
		s.known[object] = list
	}
}

// check verifies that a batch's number appears exactly once in each object that the batch wrote.
// The caller holds mu.
func (s *objectSet) check(number int, there []int) {
	if number < 0 || number >= len(s.batches) {
		s.double("objects %v have unknown batch %d", there, number)
		return
	}
	switch b := s.batches[number]; {
	case b.failed:
		s.double("objects %v have batch %d, which was reported as failed", there, number)
	case len(there) < len(b.objects):
		s.lose("only objects %v have batch %d, want %v", there, number, b.objects)
	case !slices.Equal(there, b.objects):
		s.double("objects %v have batch %d, want %v", there, number, b.objects)
	}
}

func (s *objectSet) lose(format string, args ...any)   { s.note(&s.found.lost, format, args...) }
func (s *objectSet) double(format string, args ...any) { s.note(&s.found.doubled, format, args...) }

// note records only the first violation, because every later read would repeat it.
func (s *objectSet) note(count *int, format string, args ...any) {
	if !s.found.bad() {
		s.found.count(count, 1, "%s: %s", s.name, fmt.Sprintf(format, args...))
	}
}

// take returns the violations found since the previous call, and the total number of acknowledged
// write batches.
func (s *objectSet) take() (v verdict, acked int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.found.take(), s.acked
}

// saver updates objects with conditional writes. It has its own client, because a request that
// waits for the database delays later requests on the same connection.
type saver struct {
	client    *client.Client
	watch     *watch
	objectSet *objectSet
}

// save appends a new batch number to one or more objects atomically.
func (s *saver) save(ctx context.Context, random *rand.Rand) error {
	before, versions, err := s.objectSet.ask(ctx, s.client)
	if err != nil {
		return err
	}
	picked := random.Perm(objectsEach)[:1+random.IntN(objectsEach)]
	slices.Sort(picked)
	number, begin := s.objectSet.begin(picked), time.Now()
	var all []storage.Object
	for _, o := range picked {
		value, _ := json.Marshal(saved{append(slices.Clone(before[o]), number)})
		all = append(all, storage.Object{Collection: s.objectSet.name, Key: strconv.Itoa(o),
			Version: versions[o], Value: string(value)})
	}
	_, err = s.client.WriteObjects(ctx, all...)
	switch {
	case err == nil:
		s.objectSet.ack(number, before)
		s.watch.ack(s.objectSet.name, begin)
	case conflicts(err) || !s.watch.failed(s.objectSet.name, err):
		s.objectSet.fail(number)
	}
	return nil
}

func conflicts(err error) bool {
	f := fault.Of(err)
	return f.Code == fault.FailedPrecondition && !f.Unknown
}

type saved struct {
	Batches []int `json:"batches"`
}

// ask reads all storage objects from the server and checks them against the model. A missing object
// counts as one that no batch has written.
func (s *objectSet) ask(
	ctx context.Context, c *client.Client,
) (got lists, versions [objectsEach]string, err error) {
	var ids []storage.ObjectID
	for o := range objectsEach {
		ids = append(ids, storage.ObjectID{Collection: s.name, Key: strconv.Itoa(o)})
		versions[o] = storage.AnyNew
	}
	least := s.least()
	objects, err := c.ReadObjects(ctx, ids...)
	if err != nil {
		return got, versions, fmt.Errorf("read the objects of %s: %w", s.name, err)
	}
	for _, x := range objects {
		var v saved
		o, err := strconv.Atoi(x.Key)
		if err == nil {
			err = json.Unmarshal([]byte(x.Value), &v)
		}
		if err != nil || o < 0 || o >= objectsEach {
			return got, versions, fault.New(fault.Internal, "unexpected object: %v", x)
		}
		got[o], versions[o] = v.Batches, x.Version
	}
	s.read(least, got)
	return got, versions, nil
}
