/// The record of the clients' requests and responses, which is all that the checkers go by.
///
/// A history is a file of JSON lines, one [io.ringhold.verify.history.Operation] each, in the order
/// in which they ended:
///
/// ```
/// {"process":3,"put":"register/7.0","value":"3.41","start":81273,"end":94810,
///  "ok":{"shard":1,"term":2,"index":77,"versions":[120]}}
/// {"process":5,"get":"register/7.0","start":90001,"end":99213,
///  "ok":{"shard":1,"term":2,"index":78,"entries":[["register/7.0","3.41",120]]}}
/// {"process":4,"put":"register/7.0","value":"4.9","if_version":120,"start":1,"end":9,"fail":"CONDITION_FAILED","current":119}
/// {"process":6,"delete":"register/7.0","start":91000,"end":10091000,"unknown":"DEADLINE"}
/// {"process":7,"scan":"set/","reverse":false,"start":92000,"end":99000,
///  "ok":{"entries":[["set/a","7.1",99],["set/b","7.2",12]],"pages":[{"entries":2,"receipts":[[1,2,80],[3,2,14]]}]}}
/// {"process":8,"get":"register/7.0","bounded_ms":100,"start":93000,"end":98000,"ok":{"shard":1,"term":2,"index":79}}
/// {"process":9,"filler":1000,"start":94000,"end":97000,"ok":{"shard":1,"term":2,"index":81,"versions":[121,1120]}}
/// ```
///
/// Times are nanoseconds of one monotonic clock. `fail` means surely not applied; `unknown` means
/// that it may have been applied at any time after its start, also after its end. Written by
/// [io.ringhold.verify.history.HistoryWriter] while the run goes on, read by
/// [io.ringhold.verify.history.HistoryReader].
@NullMarked
package io.ringhold.verify.history;

import org.jspecify.annotations.NullMarked;
