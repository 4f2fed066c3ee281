package ringhold

import (
	"context"
	"database/sql/driver"
	"encoding/json"
	"iter"
	"regexp"
	"strconv"
	"unicode/utf8"

	"ringhold.io/ringhold/internal/api"
)

// A Result is what an SQL statement, or one step of it, has found and done.
type Result struct {
	Columns []string
	// A value is nil, a bool, int64, [json.Number], string, []byte or [json.RawMessage].
	Rows          [][]any
	Read, Changed int
	Notices       []string // likely mistakes, for people
}

var onlyReads = regexp.MustCompile(`(?i)^\s*(select|explain)\b`)

// SQL runs a statement to its end, with one parameter for each ?. A parameter is a number, or of a
// type that a [Result] can hold. A statement that may have written is not retried. A SELECT
// that aggregates, groups or sorts reads one snapshot: see [WithSnapshot].
func (c *Client) SQL(ctx context.Context, statement string, parameters ...any) (all Result, err error) {
	for page, err := range c.SQLPages(ctx, statement, parameters...) {
		if err != nil {
			return Result{}, err
		}
		all = Result{page.Columns, append(all.Rows, page.Rows...), all.Read + page.Read, all.Changed + page.Changed, page.Notices}
	}
	return all, nil
}

// SQLPages is like SQL for results too large to hold. The statement runs as far as the loop does.
func (c *Client) SQLPages(ctx context.Context, statement string, parameters ...any) iter.Seq2[Result, error] {
	return func(yield func(Result, error) bool) {
		ctx, err := c.begin(ctx)
		if err != nil {
			yield(Result{}, err)
			return
		}
		request, err := sqlRequest(statement, parameters)
		if err != nil {
			yield(Result{}, err)
			return
		}
		request.Snapshot, request.NoSnapshot = snapshotChoice(ctx)
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		snapshot := openSnapshot{client: c}
		if err := snapshot.endWith(ctx); err != nil {
			yield(Result{}, err)
			return
		}
		p := policy{effect: writesEachTime, patience: longPatience}
		if onlyReads.MatchString(statement) {
			p.effect = reads
		}
		for changed := 0; ; {
			response, err := call(ctx, c, p, api.KvClient.Sql, request)
			if err != nil {
				yield(Result{}, halfway(changed, err))
				return
			}
			snapshot.noteStatement(request, response)
			if !yield(resultOf(response), nil) || response.Cursor == "" {
				return
			}
			changed += int(response.Changed)
			request.Cursor = response.Cursor
		}
	}
}

func sqlRequest(statement string, parameters []any) (*api.SqlRequest, error) {
	if !utf8.ValidString(statement) {
		return nil, refusal(Usage, "the statement is not UTF-8; pass other bytes as parameters")
	}
	request := &api.SqlRequest{Statement: statement}
	for i, parameter := range parameters {
		value := toSQL(parameter)
		if value == nil || !utf8.ValidString(value.GetJson()+value.Decimal) {
			return nil, refusal(Usage, "parameter %d, a %T, is no SQL value; give nil, a bool, number, string, []byte or JSON in UTF-8", i+1, parameter)
		}
		request.Parameters = append(request.Parameters, value)
	}
	return request, nil
}

// toSQL returns nil for what SQL cannot hold.
func toSQL(parameter any) *api.SqlValue {
	switch p := parameter.(type) {
	case json.Number:
		return &api.SqlValue{Decimal: string(p)}
	case json.RawMessage:
		return &api.SqlValue{Kind: &api.SqlValue_Json{Json: string(p)}}
	}
	// It knows all sizes of numbers, named types and pointers.
	plain, err := driver.DefaultParameterConverter.ConvertValue(parameter)
	if err != nil {
		return nil
	}
	switch p := plain.(type) {
	case nil:
		return &api.SqlValue{}
	case bool:
		return &api.SqlValue{Kind: &api.SqlValue_Flag{Flag: p}}
	case int64:
		return &api.SqlValue{Kind: &api.SqlValue_Integer{Integer: p}}
	case float64:
		return toSQL(number(p))
	case []byte:
		return &api.SqlValue{Kind: &api.SqlValue_Binary{Binary: p}}
	case string:
		if !utf8.ValidString(p) {
			return toSQL([]byte(p))
		}
		return &api.SqlValue{Kind: &api.SqlValue_Text{Text: p}}
	}
	return nil
}

func resultOf(response *api.SqlResponse) Result {
	rows := make([][]any, len(response.Rows))
	for i, row := range response.Rows {
		for _, value := range row.Values {
			rows[i] = append(rows[i], fromSQL(value))
		}
	}
	return Result{response.Columns, rows, int(response.Read), int(response.Changed), response.Notices}
}

func fromSQL(value *api.SqlValue) any {
	if value.Decimal != "" {
		return json.Number(value.Decimal)
	}
	switch kind := value.Kind.(type) {
	case *api.SqlValue_Flag:
		return kind.Flag
	case *api.SqlValue_Integer:
		return kind.Integer
	case *api.SqlValue_Real:
		return number(kind.Real)
	case *api.SqlValue_Text:
		return kind.Text
	case *api.SqlValue_Binary:
		return kind.Binary
	case *api.SqlValue_Json:
		return json.RawMessage(kind.Json)
	}
	return nil
}

func number(value float64) json.Number { return json.Number(strconv.FormatFloat(value, 'g', -1, 64)) }
