from google.protobuf.internal import containers as _containers
from google.protobuf.internal import enum_type_wrapper as _enum_type_wrapper
from google.protobuf import descriptor as _descriptor
from google.protobuf import message as _message
from collections.abc import Iterable as _Iterable, Mapping as _Mapping
from typing import ClassVar as _ClassVar, Optional as _Optional, Union as _Union

DESCRIPTOR: _descriptor.FileDescriptor

class Receipt(_message.Message):
    __slots__ = ("shard", "term", "index")
    SHARD_FIELD_NUMBER: _ClassVar[int]
    TERM_FIELD_NUMBER: _ClassVar[int]
    INDEX_FIELD_NUMBER: _ClassVar[int]
    shard: int
    term: int
    index: int
    def __init__(self, shard: _Optional[int] = ..., term: _Optional[int] = ..., index: _Optional[int] = ...) -> None: ...

class RequestIdentity(_message.Message):
    __slots__ = ("client_id", "request_id", "acknowledged_below", "issued_at_ms", "idempotency_key", "untimed")
    CLIENT_ID_FIELD_NUMBER: _ClassVar[int]
    REQUEST_ID_FIELD_NUMBER: _ClassVar[int]
    ACKNOWLEDGED_BELOW_FIELD_NUMBER: _ClassVar[int]
    ISSUED_AT_MS_FIELD_NUMBER: _ClassVar[int]
    IDEMPOTENCY_KEY_FIELD_NUMBER: _ClassVar[int]
    UNTIMED_FIELD_NUMBER: _ClassVar[int]
    client_id: bytes
    request_id: int
    acknowledged_below: int
    issued_at_ms: int
    idempotency_key: bytes
    untimed: bool
    def __init__(self, client_id: _Optional[bytes] = ..., request_id: _Optional[int] = ..., acknowledged_below: _Optional[int] = ..., issued_at_ms: _Optional[int] = ..., idempotency_key: _Optional[bytes] = ..., untimed: _Optional[bool] = ...) -> None: ...

class Condition(_message.Message):
    __slots__ = ("if_absent", "if_version", "fence")
    IF_ABSENT_FIELD_NUMBER: _ClassVar[int]
    IF_VERSION_FIELD_NUMBER: _ClassVar[int]
    FENCE_FIELD_NUMBER: _ClassVar[int]
    if_absent: bool
    if_version: int
    fence: Fence
    def __init__(self, if_absent: _Optional[bool] = ..., if_version: _Optional[int] = ..., fence: _Optional[_Union[Fence, _Mapping]] = ...) -> None: ...

class Fence(_message.Message):
    __slots__ = ("lease", "token", "attach")
    LEASE_FIELD_NUMBER: _ClassVar[int]
    TOKEN_FIELD_NUMBER: _ClassVar[int]
    ATTACH_FIELD_NUMBER: _ClassVar[int]
    lease: bytes
    token: int
    attach: bool
    def __init__(self, lease: _Optional[bytes] = ..., token: _Optional[int] = ..., attach: _Optional[bool] = ...) -> None: ...

class ReadLevel(_message.Message):
    __slots__ = ("linearizable", "session", "bounded_ms", "stale", "leader")
    LINEARIZABLE_FIELD_NUMBER: _ClassVar[int]
    SESSION_FIELD_NUMBER: _ClassVar[int]
    BOUNDED_MS_FIELD_NUMBER: _ClassVar[int]
    STALE_FIELD_NUMBER: _ClassVar[int]
    LEADER_FIELD_NUMBER: _ClassVar[int]
    linearizable: bool
    session: Receipt
    bounded_ms: int
    stale: bool
    leader: bool
    def __init__(self, linearizable: _Optional[bool] = ..., session: _Optional[_Union[Receipt, _Mapping]] = ..., bounded_ms: _Optional[int] = ..., stale: _Optional[bool] = ..., leader: _Optional[bool] = ...) -> None: ...

class Entry(_message.Message):
    __slots__ = ("key", "value", "version", "expires_at_ms", "siblings", "leased")
    KEY_FIELD_NUMBER: _ClassVar[int]
    VALUE_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    EXPIRES_AT_MS_FIELD_NUMBER: _ClassVar[int]
    SIBLINGS_FIELD_NUMBER: _ClassVar[int]
    LEASED_FIELD_NUMBER: _ClassVar[int]
    key: bytes
    value: bytes
    version: int
    expires_at_ms: int
    siblings: _containers.RepeatedScalarFieldContainer[bytes]
    leased: bool
    def __init__(self, key: _Optional[bytes] = ..., value: _Optional[bytes] = ..., version: _Optional[int] = ..., expires_at_ms: _Optional[int] = ..., siblings: _Optional[_Iterable[bytes]] = ..., leased: _Optional[bool] = ...) -> None: ...

class PutRequest(_message.Message):
    __slots__ = ("keyspace", "key", "value", "condition", "identity", "ttl_ms")
    KEYSPACE_FIELD_NUMBER: _ClassVar[int]
    KEY_FIELD_NUMBER: _ClassVar[int]
    VALUE_FIELD_NUMBER: _ClassVar[int]
    CONDITION_FIELD_NUMBER: _ClassVar[int]
    IDENTITY_FIELD_NUMBER: _ClassVar[int]
    TTL_MS_FIELD_NUMBER: _ClassVar[int]
    keyspace: str
    key: bytes
    value: bytes
    condition: Condition
    identity: RequestIdentity
    ttl_ms: int
    def __init__(self, keyspace: _Optional[str] = ..., key: _Optional[bytes] = ..., value: _Optional[bytes] = ..., condition: _Optional[_Union[Condition, _Mapping]] = ..., identity: _Optional[_Union[RequestIdentity, _Mapping]] = ..., ttl_ms: _Optional[int] = ...) -> None: ...

class PutResponse(_message.Message):
    __slots__ = ("receipt", "version")
    RECEIPT_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    receipt: Receipt
    version: int
    def __init__(self, receipt: _Optional[_Union[Receipt, _Mapping]] = ..., version: _Optional[int] = ...) -> None: ...

class GetRequest(_message.Message):
    __slots__ = ("keyspace", "key", "level")
    KEYSPACE_FIELD_NUMBER: _ClassVar[int]
    KEY_FIELD_NUMBER: _ClassVar[int]
    LEVEL_FIELD_NUMBER: _ClassVar[int]
    keyspace: str
    key: bytes
    level: ReadLevel
    def __init__(self, keyspace: _Optional[str] = ..., key: _Optional[bytes] = ..., level: _Optional[_Union[ReadLevel, _Mapping]] = ...) -> None: ...

class GetResponse(_message.Message):
    __slots__ = ("receipt", "entry", "ttl_ms", "ticket")
    RECEIPT_FIELD_NUMBER: _ClassVar[int]
    ENTRY_FIELD_NUMBER: _ClassVar[int]
    TTL_MS_FIELD_NUMBER: _ClassVar[int]
    TICKET_FIELD_NUMBER: _ClassVar[int]
    receipt: Receipt
    entry: Entry
    ttl_ms: int
    ticket: int
    def __init__(self, receipt: _Optional[_Union[Receipt, _Mapping]] = ..., entry: _Optional[_Union[Entry, _Mapping]] = ..., ttl_ms: _Optional[int] = ..., ticket: _Optional[int] = ...) -> None: ...

class DeleteRequest(_message.Message):
    __slots__ = ("keyspace", "key", "condition", "identity")
    KEYSPACE_FIELD_NUMBER: _ClassVar[int]
    KEY_FIELD_NUMBER: _ClassVar[int]
    CONDITION_FIELD_NUMBER: _ClassVar[int]
    IDENTITY_FIELD_NUMBER: _ClassVar[int]
    keyspace: str
    key: bytes
    condition: Condition
    identity: RequestIdentity
    def __init__(self, keyspace: _Optional[str] = ..., key: _Optional[bytes] = ..., condition: _Optional[_Union[Condition, _Mapping]] = ..., identity: _Optional[_Union[RequestIdentity, _Mapping]] = ...) -> None: ...

class DeleteResponse(_message.Message):
    __slots__ = ("receipt", "version", "existed")
    RECEIPT_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    EXISTED_FIELD_NUMBER: _ClassVar[int]
    receipt: Receipt
    version: int
    existed: bool
    def __init__(self, receipt: _Optional[_Union[Receipt, _Mapping]] = ..., version: _Optional[int] = ..., existed: _Optional[bool] = ...) -> None: ...

class BatchOperation(_message.Message):
    __slots__ = ("put", "delete", "edit")
    class Put(_message.Message):
        __slots__ = ("key", "value", "condition", "ttl_ms")
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        CONDITION_FIELD_NUMBER: _ClassVar[int]
        TTL_MS_FIELD_NUMBER: _ClassVar[int]
        key: bytes
        value: bytes
        condition: Condition
        ttl_ms: int
        def __init__(self, key: _Optional[bytes] = ..., value: _Optional[bytes] = ..., condition: _Optional[_Union[Condition, _Mapping]] = ..., ttl_ms: _Optional[int] = ...) -> None: ...
    class Delete(_message.Message):
        __slots__ = ("key", "condition")
        KEY_FIELD_NUMBER: _ClassVar[int]
        CONDITION_FIELD_NUMBER: _ClassVar[int]
        key: bytes
        condition: Condition
        def __init__(self, key: _Optional[bytes] = ..., condition: _Optional[_Union[Condition, _Mapping]] = ...) -> None: ...
    class Edit(_message.Message):
        __slots__ = ("key", "condition", "increment", "ttl_ms")
        KEY_FIELD_NUMBER: _ClassVar[int]
        CONDITION_FIELD_NUMBER: _ClassVar[int]
        INCREMENT_FIELD_NUMBER: _ClassVar[int]
        TTL_MS_FIELD_NUMBER: _ClassVar[int]
        key: bytes
        condition: Condition
        increment: EditRequest.Increment
        ttl_ms: int
        def __init__(self, key: _Optional[bytes] = ..., condition: _Optional[_Union[Condition, _Mapping]] = ..., increment: _Optional[_Union[EditRequest.Increment, _Mapping]] = ..., ttl_ms: _Optional[int] = ...) -> None: ...
    PUT_FIELD_NUMBER: _ClassVar[int]
    DELETE_FIELD_NUMBER: _ClassVar[int]
    EDIT_FIELD_NUMBER: _ClassVar[int]
    put: BatchOperation.Put
    delete: BatchOperation.Delete
    edit: BatchOperation.Edit
    def __init__(self, put: _Optional[_Union[BatchOperation.Put, _Mapping]] = ..., delete: _Optional[_Union[BatchOperation.Delete, _Mapping]] = ..., edit: _Optional[_Union[BatchOperation.Edit, _Mapping]] = ...) -> None: ...

class BatchRequest(_message.Message):
    __slots__ = ("keyspace", "operations", "scope", "identity")
    class Scope(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
        __slots__ = ()
        SCOPE_UNSPECIFIED: _ClassVar[BatchRequest.Scope]
        ATOMIC: _ClassVar[BatchRequest.Scope]
        PER_SHARD: _ClassVar[BatchRequest.Scope]
    SCOPE_UNSPECIFIED: BatchRequest.Scope
    ATOMIC: BatchRequest.Scope
    PER_SHARD: BatchRequest.Scope
    KEYSPACE_FIELD_NUMBER: _ClassVar[int]
    OPERATIONS_FIELD_NUMBER: _ClassVar[int]
    SCOPE_FIELD_NUMBER: _ClassVar[int]
    IDENTITY_FIELD_NUMBER: _ClassVar[int]
    keyspace: str
    operations: _containers.RepeatedCompositeFieldContainer[BatchOperation]
    scope: BatchRequest.Scope
    identity: RequestIdentity
    def __init__(self, keyspace: _Optional[str] = ..., operations: _Optional[_Iterable[_Union[BatchOperation, _Mapping]]] = ..., scope: _Optional[_Union[BatchRequest.Scope, str]] = ..., identity: _Optional[_Union[RequestIdentity, _Mapping]] = ...) -> None: ...

class BatchResponse(_message.Message):
    __slots__ = ("receipts", "versions", "existed")
    RECEIPTS_FIELD_NUMBER: _ClassVar[int]
    VERSIONS_FIELD_NUMBER: _ClassVar[int]
    EXISTED_FIELD_NUMBER: _ClassVar[int]
    receipts: _containers.RepeatedCompositeFieldContainer[Receipt]
    versions: _containers.RepeatedScalarFieldContainer[int]
    existed: _containers.RepeatedScalarFieldContainer[bool]
    def __init__(self, receipts: _Optional[_Iterable[_Union[Receipt, _Mapping]]] = ..., versions: _Optional[_Iterable[int]] = ..., existed: _Optional[_Iterable[bool]] = ...) -> None: ...

class TxnRequest(_message.Message):
    __slots__ = ("checks", "reads", "writes", "identity")
    class Check(_message.Message):
        __slots__ = ("keyspace", "key", "if_absent", "if_version", "if_value", "if_held", "if_count", "end")
        KEYSPACE_FIELD_NUMBER: _ClassVar[int]
        KEY_FIELD_NUMBER: _ClassVar[int]
        IF_ABSENT_FIELD_NUMBER: _ClassVar[int]
        IF_VERSION_FIELD_NUMBER: _ClassVar[int]
        IF_VALUE_FIELD_NUMBER: _ClassVar[int]
        IF_HELD_FIELD_NUMBER: _ClassVar[int]
        IF_COUNT_FIELD_NUMBER: _ClassVar[int]
        END_FIELD_NUMBER: _ClassVar[int]
        keyspace: str
        key: bytes
        if_absent: bool
        if_version: int
        if_value: bytes
        if_held: int
        if_count: int
        end: bytes
        def __init__(self, keyspace: _Optional[str] = ..., key: _Optional[bytes] = ..., if_absent: _Optional[bool] = ..., if_version: _Optional[int] = ..., if_value: _Optional[bytes] = ..., if_held: _Optional[int] = ..., if_count: _Optional[int] = ..., end: _Optional[bytes] = ...) -> None: ...
    class Read(_message.Message):
        __slots__ = ("keyspace", "key")
        KEYSPACE_FIELD_NUMBER: _ClassVar[int]
        KEY_FIELD_NUMBER: _ClassVar[int]
        keyspace: str
        key: bytes
        def __init__(self, keyspace: _Optional[str] = ..., key: _Optional[bytes] = ...) -> None: ...
    class Write(_message.Message):
        __slots__ = ("keyspace", "key", "put", "delete", "increment", "set_ttl", "ttl_ms")
        KEYSPACE_FIELD_NUMBER: _ClassVar[int]
        KEY_FIELD_NUMBER: _ClassVar[int]
        PUT_FIELD_NUMBER: _ClassVar[int]
        DELETE_FIELD_NUMBER: _ClassVar[int]
        INCREMENT_FIELD_NUMBER: _ClassVar[int]
        SET_TTL_FIELD_NUMBER: _ClassVar[int]
        TTL_MS_FIELD_NUMBER: _ClassVar[int]
        keyspace: str
        key: bytes
        put: bytes
        delete: bool
        increment: int
        set_ttl: bool
        ttl_ms: int
        def __init__(self, keyspace: _Optional[str] = ..., key: _Optional[bytes] = ..., put: _Optional[bytes] = ..., delete: _Optional[bool] = ..., increment: _Optional[int] = ..., set_ttl: _Optional[bool] = ..., ttl_ms: _Optional[int] = ...) -> None: ...
    CHECKS_FIELD_NUMBER: _ClassVar[int]
    READS_FIELD_NUMBER: _ClassVar[int]
    WRITES_FIELD_NUMBER: _ClassVar[int]
    IDENTITY_FIELD_NUMBER: _ClassVar[int]
    checks: _containers.RepeatedCompositeFieldContainer[TxnRequest.Check]
    reads: _containers.RepeatedCompositeFieldContainer[TxnRequest.Read]
    writes: _containers.RepeatedCompositeFieldContainer[TxnRequest.Write]
    identity: RequestIdentity
    def __init__(self, checks: _Optional[_Iterable[_Union[TxnRequest.Check, _Mapping]]] = ..., reads: _Optional[_Iterable[_Union[TxnRequest.Read, _Mapping]]] = ..., writes: _Optional[_Iterable[_Union[TxnRequest.Write, _Mapping]]] = ..., identity: _Optional[_Union[RequestIdentity, _Mapping]] = ...) -> None: ...

class TxnResponse(_message.Message):
    __slots__ = ("transaction", "reads", "versions", "existed", "receipts")
    TRANSACTION_FIELD_NUMBER: _ClassVar[int]
    READS_FIELD_NUMBER: _ClassVar[int]
    VERSIONS_FIELD_NUMBER: _ClassVar[int]
    EXISTED_FIELD_NUMBER: _ClassVar[int]
    RECEIPTS_FIELD_NUMBER: _ClassVar[int]
    transaction: str
    reads: _containers.RepeatedCompositeFieldContainer[GetResponse]
    versions: _containers.RepeatedScalarFieldContainer[int]
    existed: _containers.RepeatedScalarFieldContainer[bool]
    receipts: _containers.RepeatedCompositeFieldContainer[Receipt]
    def __init__(self, transaction: _Optional[str] = ..., reads: _Optional[_Iterable[_Union[GetResponse, _Mapping]]] = ..., versions: _Optional[_Iterable[int]] = ..., existed: _Optional[_Iterable[bool]] = ..., receipts: _Optional[_Iterable[_Union[Receipt, _Mapping]]] = ...) -> None: ...

class TurnRequest(_message.Message):
    __slots__ = ("keyspace", "key", "ticket", "step")
    class Step(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
        __slots__ = ()
        JOIN: _ClassVar[TurnRequest.Step]
        JOIN_AFTER_CONFLICT: _ClassVar[TurnRequest.Step]
        LEAVE: _ClassVar[TurnRequest.Step]
        LEAVE_AFTER_WRITE: _ClassVar[TurnRequest.Step]
    JOIN: TurnRequest.Step
    JOIN_AFTER_CONFLICT: TurnRequest.Step
    LEAVE: TurnRequest.Step
    LEAVE_AFTER_WRITE: TurnRequest.Step
    KEYSPACE_FIELD_NUMBER: _ClassVar[int]
    KEY_FIELD_NUMBER: _ClassVar[int]
    TICKET_FIELD_NUMBER: _ClassVar[int]
    STEP_FIELD_NUMBER: _ClassVar[int]
    keyspace: str
    key: bytes
    ticket: int
    step: TurnRequest.Step
    def __init__(self, keyspace: _Optional[str] = ..., key: _Optional[bytes] = ..., ticket: _Optional[int] = ..., step: _Optional[_Union[TurnRequest.Step, str]] = ...) -> None: ...

class TurnResponse(_message.Message):
    __slots__ = ("waiting",)
    WAITING_FIELD_NUMBER: _ClassVar[int]
    waiting: bool
    def __init__(self, waiting: _Optional[bool] = ...) -> None: ...

class ScanRequest(_message.Message):
    __slots__ = ("keyspace", "start", "end", "reverse", "limit", "level", "keys_only", "snapshot")
    KEYSPACE_FIELD_NUMBER: _ClassVar[int]
    START_FIELD_NUMBER: _ClassVar[int]
    END_FIELD_NUMBER: _ClassVar[int]
    REVERSE_FIELD_NUMBER: _ClassVar[int]
    LIMIT_FIELD_NUMBER: _ClassVar[int]
    LEVEL_FIELD_NUMBER: _ClassVar[int]
    KEYS_ONLY_FIELD_NUMBER: _ClassVar[int]
    SNAPSHOT_FIELD_NUMBER: _ClassVar[int]
    keyspace: str
    start: bytes
    end: bytes
    reverse: bool
    limit: int
    level: ReadLevel
    keys_only: bool
    snapshot: str
    def __init__(self, keyspace: _Optional[str] = ..., start: _Optional[bytes] = ..., end: _Optional[bytes] = ..., reverse: _Optional[bool] = ..., limit: _Optional[int] = ..., level: _Optional[_Union[ReadLevel, _Mapping]] = ..., keys_only: _Optional[bool] = ..., snapshot: _Optional[str] = ...) -> None: ...

class ScanPage(_message.Message):
    __slots__ = ("entries", "receipts", "resume", "snapshot")
    ENTRIES_FIELD_NUMBER: _ClassVar[int]
    RECEIPTS_FIELD_NUMBER: _ClassVar[int]
    RESUME_FIELD_NUMBER: _ClassVar[int]
    SNAPSHOT_FIELD_NUMBER: _ClassVar[int]
    entries: _containers.RepeatedCompositeFieldContainer[Entry]
    receipts: _containers.RepeatedCompositeFieldContainer[Receipt]
    resume: bytes
    snapshot: str
    def __init__(self, entries: _Optional[_Iterable[_Union[Entry, _Mapping]]] = ..., receipts: _Optional[_Iterable[_Union[Receipt, _Mapping]]] = ..., resume: _Optional[bytes] = ..., snapshot: _Optional[str] = ...) -> None: ...

class EditRequest(_message.Message):
    __slots__ = ("keyspace", "key", "condition", "identity", "increment", "ttl_ms", "value")
    class Increment(_message.Message):
        __slots__ = ("by", "ttl_ms")
        BY_FIELD_NUMBER: _ClassVar[int]
        TTL_MS_FIELD_NUMBER: _ClassVar[int]
        by: int
        ttl_ms: int
        def __init__(self, by: _Optional[int] = ..., ttl_ms: _Optional[int] = ...) -> None: ...
    KEYSPACE_FIELD_NUMBER: _ClassVar[int]
    KEY_FIELD_NUMBER: _ClassVar[int]
    CONDITION_FIELD_NUMBER: _ClassVar[int]
    IDENTITY_FIELD_NUMBER: _ClassVar[int]
    INCREMENT_FIELD_NUMBER: _ClassVar[int]
    TTL_MS_FIELD_NUMBER: _ClassVar[int]
    VALUE_FIELD_NUMBER: _ClassVar[int]
    keyspace: str
    key: bytes
    condition: Condition
    identity: RequestIdentity
    increment: EditRequest.Increment
    ttl_ms: int
    value: bytes
    def __init__(self, keyspace: _Optional[str] = ..., key: _Optional[bytes] = ..., condition: _Optional[_Union[Condition, _Mapping]] = ..., identity: _Optional[_Union[RequestIdentity, _Mapping]] = ..., increment: _Optional[_Union[EditRequest.Increment, _Mapping]] = ..., ttl_ms: _Optional[int] = ..., value: _Optional[bytes] = ...) -> None: ...

class EditResponse(_message.Message):
    __slots__ = ("receipt", "version", "number")
    RECEIPT_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    NUMBER_FIELD_NUMBER: _ClassVar[int]
    receipt: Receipt
    version: int
    number: int
    def __init__(self, receipt: _Optional[_Union[Receipt, _Mapping]] = ..., version: _Optional[int] = ..., number: _Optional[int] = ...) -> None: ...

class GetManyRequest(_message.Message):
    __slots__ = ("keyspace", "keys", "level")
    KEYSPACE_FIELD_NUMBER: _ClassVar[int]
    KEYS_FIELD_NUMBER: _ClassVar[int]
    LEVEL_FIELD_NUMBER: _ClassVar[int]
    keyspace: str
    keys: _containers.RepeatedScalarFieldContainer[bytes]
    level: ReadLevel
    def __init__(self, keyspace: _Optional[str] = ..., keys: _Optional[_Iterable[bytes]] = ..., level: _Optional[_Union[ReadLevel, _Mapping]] = ...) -> None: ...

class GetManyResponse(_message.Message):
    __slots__ = ("answers",)
    ANSWERS_FIELD_NUMBER: _ClassVar[int]
    answers: _containers.RepeatedCompositeFieldContainer[GetResponse]
    def __init__(self, answers: _Optional[_Iterable[_Union[GetResponse, _Mapping]]] = ...) -> None: ...

class DeleteManyRequest(_message.Message):
    __slots__ = ("keyspace", "keys", "identity", "fence")
    KEYSPACE_FIELD_NUMBER: _ClassVar[int]
    KEYS_FIELD_NUMBER: _ClassVar[int]
    IDENTITY_FIELD_NUMBER: _ClassVar[int]
    FENCE_FIELD_NUMBER: _ClassVar[int]
    keyspace: str
    keys: _containers.RepeatedScalarFieldContainer[bytes]
    identity: RequestIdentity
    fence: Fence
    def __init__(self, keyspace: _Optional[str] = ..., keys: _Optional[_Iterable[bytes]] = ..., identity: _Optional[_Union[RequestIdentity, _Mapping]] = ..., fence: _Optional[_Union[Fence, _Mapping]] = ...) -> None: ...

class CountRequest(_message.Message):
    __slots__ = ("keyspace", "start", "end", "level", "snapshot", "no_snapshot")
    KEYSPACE_FIELD_NUMBER: _ClassVar[int]
    START_FIELD_NUMBER: _ClassVar[int]
    END_FIELD_NUMBER: _ClassVar[int]
    LEVEL_FIELD_NUMBER: _ClassVar[int]
    SNAPSHOT_FIELD_NUMBER: _ClassVar[int]
    NO_SNAPSHOT_FIELD_NUMBER: _ClassVar[int]
    keyspace: str
    start: bytes
    end: bytes
    level: ReadLevel
    snapshot: str
    no_snapshot: bool
    def __init__(self, keyspace: _Optional[str] = ..., start: _Optional[bytes] = ..., end: _Optional[bytes] = ..., level: _Optional[_Union[ReadLevel, _Mapping]] = ..., snapshot: _Optional[str] = ..., no_snapshot: _Optional[bool] = ...) -> None: ...

class DeleteRangeRequest(_message.Message):
    __slots__ = ("keyspace", "start", "end", "all")
    KEYSPACE_FIELD_NUMBER: _ClassVar[int]
    START_FIELD_NUMBER: _ClassVar[int]
    END_FIELD_NUMBER: _ClassVar[int]
    ALL_FIELD_NUMBER: _ClassVar[int]
    keyspace: str
    start: bytes
    end: bytes
    all: bool
    def __init__(self, keyspace: _Optional[str] = ..., start: _Optional[bytes] = ..., end: _Optional[bytes] = ..., all: _Optional[bool] = ...) -> None: ...

class RangeStep(_message.Message):
    __slots__ = ("keys", "resume", "snapshot")
    KEYS_FIELD_NUMBER: _ClassVar[int]
    RESUME_FIELD_NUMBER: _ClassVar[int]
    SNAPSHOT_FIELD_NUMBER: _ClassVar[int]
    keys: int
    resume: bytes
    snapshot: str
    def __init__(self, keys: _Optional[int] = ..., resume: _Optional[bytes] = ..., snapshot: _Optional[str] = ...) -> None: ...

class PipelineRequest(_message.Message):
    __slots__ = ("requests",)
    class One(_message.Message):
        __slots__ = ("put", "get", "delete", "get_siblings", "update", "edit", "txn")
        PUT_FIELD_NUMBER: _ClassVar[int]
        GET_FIELD_NUMBER: _ClassVar[int]
        DELETE_FIELD_NUMBER: _ClassVar[int]
        GET_SIBLINGS_FIELD_NUMBER: _ClassVar[int]
        UPDATE_FIELD_NUMBER: _ClassVar[int]
        EDIT_FIELD_NUMBER: _ClassVar[int]
        TXN_FIELD_NUMBER: _ClassVar[int]
        put: PutRequest
        get: GetRequest
        delete: DeleteRequest
        get_siblings: GetSiblingsRequest
        update: UpdateRequest
        edit: EditRequest
        txn: TxnRequest
        def __init__(self, put: _Optional[_Union[PutRequest, _Mapping]] = ..., get: _Optional[_Union[GetRequest, _Mapping]] = ..., delete: _Optional[_Union[DeleteRequest, _Mapping]] = ..., get_siblings: _Optional[_Union[GetSiblingsRequest, _Mapping]] = ..., update: _Optional[_Union[UpdateRequest, _Mapping]] = ..., edit: _Optional[_Union[EditRequest, _Mapping]] = ..., txn: _Optional[_Union[TxnRequest, _Mapping]] = ...) -> None: ...
    REQUESTS_FIELD_NUMBER: _ClassVar[int]
    requests: _containers.RepeatedCompositeFieldContainer[PipelineRequest.One]
    def __init__(self, requests: _Optional[_Iterable[_Union[PipelineRequest.One, _Mapping]]] = ...) -> None: ...

class PipelineResponse(_message.Message):
    __slots__ = ("responses", "busy")
    class One(_message.Message):
        __slots__ = ("request", "put", "get", "delete", "error", "siblings", "edit", "txn")
        REQUEST_FIELD_NUMBER: _ClassVar[int]
        PUT_FIELD_NUMBER: _ClassVar[int]
        GET_FIELD_NUMBER: _ClassVar[int]
        DELETE_FIELD_NUMBER: _ClassVar[int]
        ERROR_FIELD_NUMBER: _ClassVar[int]
        SIBLINGS_FIELD_NUMBER: _ClassVar[int]
        EDIT_FIELD_NUMBER: _ClassVar[int]
        TXN_FIELD_NUMBER: _ClassVar[int]
        request: int
        put: PutResponse
        get: GetResponse
        delete: DeleteResponse
        error: bytes
        siblings: Siblings
        edit: EditResponse
        txn: TxnResponse
        def __init__(self, request: _Optional[int] = ..., put: _Optional[_Union[PutResponse, _Mapping]] = ..., get: _Optional[_Union[GetResponse, _Mapping]] = ..., delete: _Optional[_Union[DeleteResponse, _Mapping]] = ..., error: _Optional[bytes] = ..., siblings: _Optional[_Union[Siblings, _Mapping]] = ..., edit: _Optional[_Union[EditResponse, _Mapping]] = ..., txn: _Optional[_Union[TxnResponse, _Mapping]] = ...) -> None: ...
    RESPONSES_FIELD_NUMBER: _ClassVar[int]
    BUSY_FIELD_NUMBER: _ClassVar[int]
    responses: _containers.RepeatedCompositeFieldContainer[PipelineResponse.One]
    busy: bool
    def __init__(self, responses: _Optional[_Iterable[_Union[PipelineResponse.One, _Mapping]]] = ..., busy: _Optional[bool] = ...) -> None: ...

class SqlRequest(_message.Message):
    __slots__ = ("statement", "cursor", "parameters", "snapshot", "end_snapshot", "no_snapshot")
    STATEMENT_FIELD_NUMBER: _ClassVar[int]
    CURSOR_FIELD_NUMBER: _ClassVar[int]
    PARAMETERS_FIELD_NUMBER: _ClassVar[int]
    SNAPSHOT_FIELD_NUMBER: _ClassVar[int]
    END_SNAPSHOT_FIELD_NUMBER: _ClassVar[int]
    NO_SNAPSHOT_FIELD_NUMBER: _ClassVar[int]
    statement: str
    cursor: str
    parameters: _containers.RepeatedCompositeFieldContainer[SqlValue]
    snapshot: bool
    end_snapshot: bool
    no_snapshot: bool
    def __init__(self, statement: _Optional[str] = ..., cursor: _Optional[str] = ..., parameters: _Optional[_Iterable[_Union[SqlValue, _Mapping]]] = ..., snapshot: _Optional[bool] = ..., end_snapshot: _Optional[bool] = ..., no_snapshot: _Optional[bool] = ...) -> None: ...

class SqlResponse(_message.Message):
    __slots__ = ("columns", "rows", "read", "changed", "cursor", "notices", "snapshot")
    class Row(_message.Message):
        __slots__ = ("values",)
        VALUES_FIELD_NUMBER: _ClassVar[int]
        values: _containers.RepeatedCompositeFieldContainer[SqlValue]
        def __init__(self, values: _Optional[_Iterable[_Union[SqlValue, _Mapping]]] = ...) -> None: ...
    COLUMNS_FIELD_NUMBER: _ClassVar[int]
    ROWS_FIELD_NUMBER: _ClassVar[int]
    READ_FIELD_NUMBER: _ClassVar[int]
    CHANGED_FIELD_NUMBER: _ClassVar[int]
    CURSOR_FIELD_NUMBER: _ClassVar[int]
    NOTICES_FIELD_NUMBER: _ClassVar[int]
    SNAPSHOT_FIELD_NUMBER: _ClassVar[int]
    columns: _containers.RepeatedScalarFieldContainer[str]
    rows: _containers.RepeatedCompositeFieldContainer[SqlResponse.Row]
    read: int
    changed: int
    cursor: str
    notices: _containers.RepeatedScalarFieldContainer[str]
    snapshot: bool
    def __init__(self, columns: _Optional[_Iterable[str]] = ..., rows: _Optional[_Iterable[_Union[SqlResponse.Row, _Mapping]]] = ..., read: _Optional[int] = ..., changed: _Optional[int] = ..., cursor: _Optional[str] = ..., notices: _Optional[_Iterable[str]] = ..., snapshot: _Optional[bool] = ...) -> None: ...

class SqlValue(_message.Message):
    __slots__ = ("flag", "integer", "real", "text", "binary", "json", "decimal")
    FLAG_FIELD_NUMBER: _ClassVar[int]
    INTEGER_FIELD_NUMBER: _ClassVar[int]
    REAL_FIELD_NUMBER: _ClassVar[int]
    TEXT_FIELD_NUMBER: _ClassVar[int]
    BINARY_FIELD_NUMBER: _ClassVar[int]
    JSON_FIELD_NUMBER: _ClassVar[int]
    DECIMAL_FIELD_NUMBER: _ClassVar[int]
    flag: bool
    integer: int
    real: float
    text: str
    binary: bytes
    json: str
    decimal: str
    def __init__(self, flag: _Optional[bool] = ..., integer: _Optional[int] = ..., real: _Optional[float] = ..., text: _Optional[str] = ..., binary: _Optional[bytes] = ..., json: _Optional[str] = ..., decimal: _Optional[str] = ...) -> None: ...

class ClusterMapRequest(_message.Message):
    __slots__ = ()
    def __init__(self) -> None: ...

class ClusterMapResponse(_message.Message):
    __slots__ = ("cluster", "epoch", "nodes", "shards", "arc_starts", "cluster_id")
    class Node(_message.Message):
        __slots__ = ("name", "address")
        NAME_FIELD_NUMBER: _ClassVar[int]
        ADDRESS_FIELD_NUMBER: _ClassVar[int]
        name: str
        address: str
        def __init__(self, name: _Optional[str] = ..., address: _Optional[str] = ...) -> None: ...
    class Shard(_message.Message):
        __slots__ = ("shard", "replicas", "leader", "term", "guessed_leader")
        SHARD_FIELD_NUMBER: _ClassVar[int]
        REPLICAS_FIELD_NUMBER: _ClassVar[int]
        LEADER_FIELD_NUMBER: _ClassVar[int]
        TERM_FIELD_NUMBER: _ClassVar[int]
        GUESSED_LEADER_FIELD_NUMBER: _ClassVar[int]
        shard: int
        replicas: _containers.RepeatedScalarFieldContainer[str]
        leader: str
        term: int
        guessed_leader: str
        def __init__(self, shard: _Optional[int] = ..., replicas: _Optional[_Iterable[str]] = ..., leader: _Optional[str] = ..., term: _Optional[int] = ..., guessed_leader: _Optional[str] = ...) -> None: ...
    CLUSTER_FIELD_NUMBER: _ClassVar[int]
    EPOCH_FIELD_NUMBER: _ClassVar[int]
    NODES_FIELD_NUMBER: _ClassVar[int]
    SHARDS_FIELD_NUMBER: _ClassVar[int]
    ARC_STARTS_FIELD_NUMBER: _ClassVar[int]
    CLUSTER_ID_FIELD_NUMBER: _ClassVar[int]
    cluster: str
    epoch: int
    nodes: _containers.RepeatedCompositeFieldContainer[ClusterMapResponse.Node]
    shards: _containers.RepeatedCompositeFieldContainer[ClusterMapResponse.Shard]
    arc_starts: _containers.RepeatedScalarFieldContainer[int]
    cluster_id: str
    def __init__(self, cluster: _Optional[str] = ..., epoch: _Optional[int] = ..., nodes: _Optional[_Iterable[_Union[ClusterMapResponse.Node, _Mapping]]] = ..., shards: _Optional[_Iterable[_Union[ClusterMapResponse.Shard, _Mapping]]] = ..., arc_starts: _Optional[_Iterable[int]] = ..., cluster_id: _Optional[str] = ...) -> None: ...

class MapRequest(_message.Message):
    __slots__ = ()
    def __init__(self) -> None: ...

class MapResponse(_message.Message):
    __slots__ = ("cluster", "epoch", "nodes", "shards", "cluster_id")
    class Node(_message.Message):
        __slots__ = ("name", "address")
        NAME_FIELD_NUMBER: _ClassVar[int]
        ADDRESS_FIELD_NUMBER: _ClassVar[int]
        name: str
        address: str
        def __init__(self, name: _Optional[str] = ..., address: _Optional[str] = ...) -> None: ...
    class Shard(_message.Message):
        __slots__ = ("shard", "replicas", "leader", "term")
        SHARD_FIELD_NUMBER: _ClassVar[int]
        REPLICAS_FIELD_NUMBER: _ClassVar[int]
        LEADER_FIELD_NUMBER: _ClassVar[int]
        TERM_FIELD_NUMBER: _ClassVar[int]
        shard: int
        replicas: _containers.RepeatedScalarFieldContainer[str]
        leader: str
        term: int
        def __init__(self, shard: _Optional[int] = ..., replicas: _Optional[_Iterable[str]] = ..., leader: _Optional[str] = ..., term: _Optional[int] = ...) -> None: ...
    CLUSTER_FIELD_NUMBER: _ClassVar[int]
    EPOCH_FIELD_NUMBER: _ClassVar[int]
    NODES_FIELD_NUMBER: _ClassVar[int]
    SHARDS_FIELD_NUMBER: _ClassVar[int]
    CLUSTER_ID_FIELD_NUMBER: _ClassVar[int]
    cluster: str
    epoch: int
    nodes: _containers.RepeatedCompositeFieldContainer[MapResponse.Node]
    shards: _containers.RepeatedCompositeFieldContainer[MapResponse.Shard]
    cluster_id: str
    def __init__(self, cluster: _Optional[str] = ..., epoch: _Optional[int] = ..., nodes: _Optional[_Iterable[_Union[MapResponse.Node, _Mapping]]] = ..., shards: _Optional[_Iterable[_Union[MapResponse.Shard, _Mapping]]] = ..., cluster_id: _Optional[str] = ...) -> None: ...

class AcquireLeaseRequest(_message.Message):
    __slots__ = ("keyspace", "key", "value", "ttl_ms", "wait_ms", "identity")
    KEYSPACE_FIELD_NUMBER: _ClassVar[int]
    KEY_FIELD_NUMBER: _ClassVar[int]
    VALUE_FIELD_NUMBER: _ClassVar[int]
    TTL_MS_FIELD_NUMBER: _ClassVar[int]
    WAIT_MS_FIELD_NUMBER: _ClassVar[int]
    IDENTITY_FIELD_NUMBER: _ClassVar[int]
    keyspace: str
    key: bytes
    value: bytes
    ttl_ms: int
    wait_ms: int
    identity: RequestIdentity
    def __init__(self, keyspace: _Optional[str] = ..., key: _Optional[bytes] = ..., value: _Optional[bytes] = ..., ttl_ms: _Optional[int] = ..., wait_ms: _Optional[int] = ..., identity: _Optional[_Union[RequestIdentity, _Mapping]] = ...) -> None: ...

class RenewLeaseRequest(_message.Message):
    __slots__ = ("keyspace", "key", "token")
    KEYSPACE_FIELD_NUMBER: _ClassVar[int]
    KEY_FIELD_NUMBER: _ClassVar[int]
    TOKEN_FIELD_NUMBER: _ClassVar[int]
    keyspace: str
    key: bytes
    token: int
    def __init__(self, keyspace: _Optional[str] = ..., key: _Optional[bytes] = ..., token: _Optional[int] = ...) -> None: ...

class WatchRequest(_message.Message):
    __slots__ = ("keyspace", "start", "end", "position", "old_values", "after_version")
    KEYSPACE_FIELD_NUMBER: _ClassVar[int]
    START_FIELD_NUMBER: _ClassVar[int]
    END_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    OLD_VALUES_FIELD_NUMBER: _ClassVar[int]
    AFTER_VERSION_FIELD_NUMBER: _ClassVar[int]
    keyspace: str
    start: bytes
    end: bytes
    position: str
    old_values: bool
    after_version: int
    def __init__(self, keyspace: _Optional[str] = ..., start: _Optional[bytes] = ..., end: _Optional[bytes] = ..., position: _Optional[str] = ..., old_values: _Optional[bool] = ..., after_version: _Optional[int] = ...) -> None: ...

class WatchResponse(_message.Message):
    __slots__ = ("changes", "position", "began_after_version")
    CHANGES_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    BEGAN_AFTER_VERSION_FIELD_NUMBER: _ClassVar[int]
    changes: _containers.RepeatedCompositeFieldContainer[Change]
    position: str
    began_after_version: bool
    def __init__(self, changes: _Optional[_Iterable[_Union[Change, _Mapping]]] = ..., position: _Optional[str] = ..., began_after_version: _Optional[bool] = ...) -> None: ...

class Change(_message.Message):
    __slots__ = ("key", "value", "version", "written_at_ms", "expires_at_ms", "old_value", "leased", "old_value_unknown", "transaction")
    KEY_FIELD_NUMBER: _ClassVar[int]
    VALUE_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    WRITTEN_AT_MS_FIELD_NUMBER: _ClassVar[int]
    EXPIRES_AT_MS_FIELD_NUMBER: _ClassVar[int]
    OLD_VALUE_FIELD_NUMBER: _ClassVar[int]
    LEASED_FIELD_NUMBER: _ClassVar[int]
    OLD_VALUE_UNKNOWN_FIELD_NUMBER: _ClassVar[int]
    TRANSACTION_FIELD_NUMBER: _ClassVar[int]
    key: bytes
    value: bytes
    version: int
    written_at_ms: int
    expires_at_ms: int
    old_value: bytes
    leased: bool
    old_value_unknown: bool
    transaction: str
    def __init__(self, key: _Optional[bytes] = ..., value: _Optional[bytes] = ..., version: _Optional[int] = ..., written_at_ms: _Optional[int] = ..., expires_at_ms: _Optional[int] = ..., old_value: _Optional[bytes] = ..., leased: _Optional[bool] = ..., old_value_unknown: _Optional[bool] = ..., transaction: _Optional[str] = ...) -> None: ...

class GetSiblingsRequest(_message.Message):
    __slots__ = ("keyspace", "key", "r")
    KEYSPACE_FIELD_NUMBER: _ClassVar[int]
    KEY_FIELD_NUMBER: _ClassVar[int]
    R_FIELD_NUMBER: _ClassVar[int]
    keyspace: str
    key: bytes
    r: int
    def __init__(self, keyspace: _Optional[str] = ..., key: _Optional[bytes] = ..., r: _Optional[int] = ...) -> None: ...

class UpdateRequest(_message.Message):
    __slots__ = ("keyspace", "key", "put", "delete", "increment", "add", "remove", "context", "replace", "w")
    KEYSPACE_FIELD_NUMBER: _ClassVar[int]
    KEY_FIELD_NUMBER: _ClassVar[int]
    PUT_FIELD_NUMBER: _ClassVar[int]
    DELETE_FIELD_NUMBER: _ClassVar[int]
    INCREMENT_FIELD_NUMBER: _ClassVar[int]
    ADD_FIELD_NUMBER: _ClassVar[int]
    REMOVE_FIELD_NUMBER: _ClassVar[int]
    CONTEXT_FIELD_NUMBER: _ClassVar[int]
    REPLACE_FIELD_NUMBER: _ClassVar[int]
    W_FIELD_NUMBER: _ClassVar[int]
    keyspace: str
    key: bytes
    put: bytes
    delete: bool
    increment: int
    add: bytes
    remove: bytes
    context: str
    replace: bool
    w: int
    def __init__(self, keyspace: _Optional[str] = ..., key: _Optional[bytes] = ..., put: _Optional[bytes] = ..., delete: _Optional[bool] = ..., increment: _Optional[int] = ..., add: _Optional[bytes] = ..., remove: _Optional[bytes] = ..., context: _Optional[str] = ..., replace: _Optional[bool] = ..., w: _Optional[int] = ...) -> None: ...

class Siblings(_message.Message):
    __slots__ = ("values", "context")
    VALUES_FIELD_NUMBER: _ClassVar[int]
    CONTEXT_FIELD_NUMBER: _ClassVar[int]
    values: _containers.RepeatedScalarFieldContainer[bytes]
    context: str
    def __init__(self, values: _Optional[_Iterable[bytes]] = ..., context: _Optional[str] = ...) -> None: ...
