package ringhold

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

// A Kind says what a failure means for the data. Test for one with [errors.Is].
type Kind string

const (
	// ErrRefused means that nothing was changed, because the request or the stored data does not allow it.
	ErrRefused Kind = "refused"
	// ErrUnavailable means that nothing was changed, and that the call can be repeated later.
	ErrUnavailable Kind = "unavailable"
	// ErrIndeterminate means that the change may have been made, or may still be made.
	ErrIndeterminate Kind = "indeterminate"
)

func (k Kind) Error() string { return string(k) }

// A Reason is one of the words in docs/reference/errors.md. Test for one with [errors.Is].
type Reason string

// The reasons that programs most often act on.
const (
	ConditionFailed  Reason = "CONDITION_FAILED"  // IfAbsent or IfVersion did not hold, or a lock is taken
	Fenced           Reason = "FENCED"            // the lock of a Fence has ended
	HistoryGone      Reason = "HISTORY_GONE"      // a watch cannot continue without a gap
	KeyMissing       Reason = "KEY_MISSING"       // Update found no key
	SnapshotEnded    Reason = "SNAPSHOT_ENDED"    // a snapshot cannot be read to its end
	NotApplied       Reason = "NOT_APPLIED"       // conflicts have used up the time of an update or a transaction
	PartiallyApplied Reason = "PARTIALLY_APPLIED" // a delete of many keys, or a statement, stopped halfway
	CodecFailed      Reason = "CODEC_FAILED"      // a value could not be encoded or decoded
	WrongCluster     Reason = "WRONG_CLUSTER"     // the call relies on another cluster than the endpoints lead to
	Usage            Reason = "USAGE"             // a setting or an argument is wrong
)

func (r Reason) Error() string { return string(r) }

// An Error tells why a call failed. It wraps the error of the context or codec that caused it.
type Error struct {
	Kind     Kind
	Reason   Reason
	Message  string
	Metadata map[string]string // details, such as current_version
	cause    error
}

// A remark ends the text of an error, unless the message already makes it.
type remark struct {
	text string
	said *regexp.Regexp
}

var (
	claimsNoChange = regexp.MustCompile(`(?i)nothing was (changed|done|applied|written|deleted)`)
	unchanged      = remark{"nothing was changed", regexp.MustCompile(claimsNoChange.String() + `|not applied`)}
	tryAgain       = remark{"try again later", regexp.MustCompile(`(?i)try again|retry`)}
	maybeChanged   = remark{"the change may have been made", regexp.MustCompile(`(?i)may (still )?(be|have been) (applied|made)|stay changed`)}
	readFirst      = remark{"read before you repeat it", regexp.MustCompile(`(?i)read (the keys?|them)`)}
)

func (e *Error) Error() string {
	message, remarks := e.Message, []remark{unchanged}
	switch e.Kind {
	case ErrUnavailable:
		remarks = []remark{unchanged, tryAgain}
	case ErrIndeterminate:
		// The message may quote the refusal of one attempt or step, which does not hold for the whole call.
		message = claimsNoChange.ReplaceAllString(message, "that attempt had no effect")
		remarks = []remark{maybeChanged, readFirst}
	}
	var missing []string
	for _, r := range remarks {
		if !r.said.MatchString(message) {
			missing = append(missing, r.text)
		}
	}
	if len(missing) > 0 {
		message += " (" + strings.Join(missing, "; ") + ")"
	}
	return fmt.Sprintf("ringhold: %s: %s", e.Reason, message)
}

// Is reports whether target is the [Kind] or the [Reason] of e.
func (e *Error) Is(target error) bool { return target == e.Kind || target == e.Reason }

func (e *Error) Unwrap() error { return e.cause }

func refusal(reason Reason, format string, arguments ...any) error {
	err := fmt.Errorf(format, arguments...)
	return &Error{Kind: ErrRefused, Reason: reason, Message: err.Error(), cause: errors.Unwrap(err)}
}

func isRefused(err error, reason Reason) bool {
	return errors.Is(err, ErrRefused) && errors.Is(err, reason)
}

// halfway replaces the error of one step, whose "nothing was changed" would be false for the whole.
func halfway(changed int, err error) error {
	step, ok := errors.AsType[*Error](err)
	if !ok || changed == 0 {
		return err
	}
	more, _ := strconv.Atoi(step.Metadata["changed"])
	return &Error{
		Kind:     ErrIndeterminate,
		Reason:   PartiallyApplied,
		Message:  fmt.Sprintf("the call stopped after at least %d keys, which stay changed; its last step failed: %s", changed+more, step.Message),
		Metadata: map[string]string{"changed": strconv.Itoa(changed + more), "part_reason": string(step.Reason)},
		cause:    step.cause,
	}
}
