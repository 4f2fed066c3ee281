openapi: 3.0.3
info:
  title: Ringhold
  version: v1
  description: Keys, SQL and the state of the cluster. Any node answers any request. A cluster with TLS needs a password or a token. Answers have the header Ringhold-Cluster-Id, and any other cluster refuses a request that repeats it. A body, a parameter or a condition header that is not described here is refused.
servers: [{url: /api/v1}]
security: [{}, {password: []}, {token: []}]
paths:
  /kv/{key}:
    get:
      summary: Reads a value. The ETag is its version, and Ringhold-Ttl-Ms the time that it has left.
      parameters:
      - $ref: "#/components/parameters/key"
      - $ref: "#/components/parameters/keyspace"
      - $ref: "#/components/parameters/level"
      - $ref: "#/components/parameters/pointer"
      - $ref: "#/components/parameters/r"
      - $ref: "#/components/parameters/If-Match"
      - {name: If-None-Match, in: header, schema: {type: string}, description: "Answer 304 if the value has this version, in double quotes."}
      responses:
        "200":
          description: Done.
          content:
            application/json: {schema: {}}
            application/octet-stream: {schema: {type: string, format: binary}}
        "300":
          description: The key is in an AVAILABLE keyspace, and has concurrent values.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Siblings"}}
        "304": {description: The value has the version in If-None-Match.}
        default: {$ref: "#/components/responses/Problem"}
    put:
      summary: Stores the body as it is. With the type application/json it is checked, and stored in UTF-8.
      parameters:
      - $ref: "#/components/parameters/key"
      - $ref: "#/components/parameters/keyspace"
      - $ref: "#/components/parameters/ttl"
      - $ref: "#/components/parameters/w"
      - $ref: "#/components/parameters/Ringhold-Context"
      - {name: replace, in: query, schema: {type: boolean}, description: "In an AVAILABLE keyspace: supersede all values that the node finds."}
      - $ref: "#/components/parameters/fence"
      - $ref: "#/components/parameters/attach"
      - $ref: "#/components/parameters/If-Match"
      - $ref: "#/components/parameters/If-None-Match"
      - $ref: "#/components/parameters/Idempotency-Key"
      requestBody:
        required: true
        content:
          application/json: {schema: {}}
          application/octet-stream: {schema: {type: string, format: binary}}
      responses:
        "200":
          description: Done.
          content:
            application/json: {schema: {anyOf: [{$ref: "#/components/schemas/Written"}, {$ref: "#/components/schemas/Siblings"}]}}
        default: {$ref: "#/components/responses/Problem"}
    post:
      summary: Changes a counter or a set in an AVAILABLE keyspace. Give one of increment, add and remove.
      parameters:
      - $ref: "#/components/parameters/key"
      - $ref: "#/components/parameters/keyspace"
      - $ref: "#/components/parameters/w"
      - $ref: "#/components/parameters/Ringhold-Context"
      - {name: increment, in: query, schema: {type: integer}}
      - {name: add, in: query, schema: {type: string}}
      - {name: remove, in: query, schema: {type: string}}
      responses:
        "200":
          description: Done.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Siblings"}}
        default: {$ref: "#/components/responses/Problem"}
    patch:
      summary: Changes members of a JSON value in one atomic step (RFC 7396).
      description: A JSON Patch (RFC 6902) is refused with 415. With ttl and no body, it changes only the time to live, of any value. Only then does it take If-None-Match or Idempotency-Key.
      parameters:
      - $ref: "#/components/parameters/key"
      - $ref: "#/components/parameters/keyspace"
      - $ref: "#/components/parameters/If-Match"
      - $ref: "#/components/parameters/ttl"
      - $ref: "#/components/parameters/If-None-Match"
      - $ref: "#/components/parameters/Idempotency-Key"
      requestBody:
        content:
          application/merge-patch+json: {schema: {type: object}}
      responses:
        "200":
          description: Done.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Written"}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      summary: Deletes a key.
      parameters:
      - $ref: "#/components/parameters/key"
      - $ref: "#/components/parameters/keyspace"
      - $ref: "#/components/parameters/If-Match"
      - $ref: "#/components/parameters/Idempotency-Key"
      - $ref: "#/components/parameters/fence"
      - $ref: "#/components/parameters/w"
      - $ref: "#/components/parameters/Ringhold-Context"
      - $ref: "#/components/parameters/If-None-Match"
      responses:
        "200":
          description: Done.
          content:
            application/json: {schema: {anyOf: [{$ref: "#/components/schemas/Written"}, {$ref: "#/components/schemas/Siblings"}]}}
        default: {$ref: "#/components/responses/Problem"}
  /kv/batch:
    post:
      summary: Applies up to 1,000 puts and deletes.
      parameters:
      - $ref: "#/components/parameters/fence"
      - $ref: "#/components/parameters/keyspace"
      - $ref: "#/components/parameters/Idempotency-Key"
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/Batch"}}
      responses:
        "200":
          description: Done.
          content:
            application/json: {schema: {type: object, required: [versions, receipts]}}
        default: {$ref: "#/components/responses/Problem"}
  /txn:
    post:
      summary: Checks, reads and writes any keys of STRONG keyspaces in one step. If a check fails, the status is 412 and nothing is written.
      parameters:
      - $ref: "#/components/parameters/keyspace"
      - $ref: "#/components/parameters/Idempotency-Key"
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/Transaction"}}
      responses:
        "200":
          description: Done.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Committed"}}
        default: {$ref: "#/components/responses/Problem"}
  /kv/range:
    get:
      summary: Reads a page of keys in order, or all of them as NDJSON.
      parameters:
      - $ref: "#/components/parameters/keyspace"
      - $ref: "#/components/parameters/level"
      - $ref: "#/components/parameters/prefix"
      - $ref: "#/components/parameters/from"
      - $ref: "#/components/parameters/to"
      - $ref: "#/components/parameters/reverse"
      - $ref: "#/components/parameters/limit"
      - $ref: "#/components/parameters/cursor"
      - $ref: "#/components/parameters/keys_only"
      - $ref: "#/components/parameters/snapshot"
      responses:
        "200":
          description: Done.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Page"}}
            application/x-ndjson: {schema: {type: string}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      summary: Deletes a prefix or a range. If it stops halfway, the error has the cursor to go on with.
      parameters:
      - $ref: "#/components/parameters/keyspace"
      - $ref: "#/components/parameters/prefix"
      - $ref: "#/components/parameters/from"
      - $ref: "#/components/parameters/to"
      - $ref: "#/components/parameters/cursor"
      - {name: all, in: query, schema: {type: boolean}, description: Needed to delete every key of the keyspace.}
      - $ref: "#/components/parameters/steps"
      responses:
        "200":
          description: Done.
          content:
            application/json: {schema: {type: object, required: [deleted, complete], properties: {deleted: {type: integer}, complete: {type: boolean}, cursor: {type: string}}}}
        default: {$ref: "#/components/responses/Problem"}
  /counters/{key}:
    post:
      summary: Adds to the number in a key of a STRONG keyspace. ttl counts only if that creates the key.
      parameters:
      - $ref: "#/components/parameters/key"
      - $ref: "#/components/parameters/keyspace"
      - {name: increment, in: query, required: true, schema: {type: integer, format: int64}}
      - $ref: "#/components/parameters/ttl"
      - $ref: "#/components/parameters/fence"
      - $ref: "#/components/parameters/attach"
      - $ref: "#/components/parameters/If-Match"
      - $ref: "#/components/parameters/If-None-Match"
      - $ref: "#/components/parameters/Idempotency-Key"
      responses:
        "200":
          description: Done.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Written"}}
        default: {$ref: "#/components/responses/Problem"}
  /count:
    get:
      summary: Counts keys in one state of the cluster.
      parameters:
      - $ref: "#/components/parameters/keyspace"
      - $ref: "#/components/parameters/level"
      - $ref: "#/components/parameters/prefix"
      - $ref: "#/components/parameters/from"
      - $ref: "#/components/parameters/to"
      - $ref: "#/components/parameters/cursor"
      - $ref: "#/components/parameters/snapshot"
      - $ref: "#/components/parameters/steps"
      responses:
        "200":
          description: Done.
          content:
            application/json: {schema: {type: object, required: [count, complete], properties: {count: {type: integer}, complete: {type: boolean}, cursor: {type: string}}}}
        default: {$ref: "#/components/responses/Problem"}
  /keys/get:
    post:
      summary: Reads up to 1,000 keys. A missing one gives null. With steps, an answer above 2 MiB is not complete, and you ask for the rest.
      parameters:
      - $ref: "#/components/parameters/keyspace"
      - $ref: "#/components/parameters/level"
      - $ref: "#/components/parameters/steps"
      requestBody:
        content:
          application/json: {schema: {$ref: "#/components/schemas/Keys"}}
      responses:
        "200":
          description: Done.
          content:
            application/json: {schema: {type: object, required: [entries, complete]}}
        default: {$ref: "#/components/responses/Problem"}
  /keys/delete:
    post:
      summary: Deletes up to 1,000 keys.
      parameters:
      - $ref: "#/components/parameters/keyspace"
      - $ref: "#/components/parameters/fence"
      - $ref: "#/components/parameters/Idempotency-Key"
      requestBody:
        content:
          application/json: {schema: {$ref: "#/components/schemas/Keys"}}
      responses:
        "200":
          description: Done.
          content:
            application/json: {schema: {type: object, required: [existed, versions, receipts]}}
        default: {$ref: "#/components/responses/Problem"}
  /watch:
    get:
      summary: Streams changes as server-sent events. Try it with curl -N, because this page waits for the end.
      parameters:
      - $ref: "#/components/parameters/keyspace"
      - $ref: "#/components/parameters/prefix"
      - $ref: "#/components/parameters/from"
      - $ref: "#/components/parameters/to"
      - {name: key, in: query, schema: {type: string}, description: "Only this key, instead of prefix, from and to."}
      - {name: position, in: query, schema: {type: string}, description: The id of the last event that you got.}
      - {name: after, in: query, schema: {type: integer, minimum: 0}, description: "Without a position: begin after this version. Needs a key, or a prefix with a whole {tag}."}
      - {name: old_values, in: query, schema: {type: boolean}}
      responses:
        "200":
          description: The data of each event is a JSON list of changes. Those of one transaction have its id in the member transaction.
          content:
            text/event-stream: {schema: {type: string}}
        default: {$ref: "#/components/responses/Problem"}
  /leases/{key}:
    post:
      summary: Acquires a lease, which is also a lock. The status is 412 while somebody holds it.
      parameters:
      - $ref: "#/components/parameters/key"
      - $ref: "#/components/parameters/keyspace"
      - {name: ttl, in: query, required: true, schema: {type: string}, example: 15s, description: From 1s to 1d.}
      - {name: wait, in: query, schema: {type: string}, description: How long to wait for the holder. The node waits at most 5s.}
      - $ref: "#/components/parameters/Idempotency-Key"
      requestBody:
        content:
          text/plain: {schema: {type: string, description: "The value of the key, such as the name of the holder."}}
      responses:
        "200":
          description: Done.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Lease"}}
        default: {$ref: "#/components/responses/Problem"}
    put:
      summary: Renews a lease for its time to live.
      parameters:
      - $ref: "#/components/parameters/key"
      - $ref: "#/components/parameters/keyspace"
      - $ref: "#/components/parameters/token"
      responses:
        "200":
          description: Done.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Lease"}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      summary: Releases a lease, and deletes the keys that are attached to it.
      parameters:
      - $ref: "#/components/parameters/key"
      - $ref: "#/components/parameters/keyspace"
      - $ref: "#/components/parameters/token"
      - $ref: "#/components/parameters/Idempotency-Key"
      responses:
        "200":
          description: Done.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Lease"}}
        default: {$ref: "#/components/responses/Problem"}
  /sql:
    post:
      summary: Runs a statement to its end, or to the next page of its rows. For the page after it, send the request again with its cursor.
      parameters:
      - $ref: "#/components/parameters/steps"
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/Statement"}}
      responses:
        "200":
          description: Done.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Result"}}
        default: {$ref: "#/components/responses/Problem"}
  /stats:
    get:
      summary: Traffic, disk and replicas of each node that answers.
      parameters:
      - {name: timeline, in: query, schema: {type: boolean}, description: "Add the last hour of traffic, with p50 and p99."}
      - {name: events, in: query, schema: {type: boolean}, description: "Add the last 200 events of each node."}
      - {name: transactions, in: query, schema: {type: boolean}, description: "Add the intents and conflicts of each replica."}
      responses:
        "200":
          description: Done.
          content:
            application/json: {schema: {type: object, required: [nodes]}}
        default: {$ref: "#/components/responses/Problem"}
  /contents:
    get:
      summary: Keys and bytes of each keyspace, and whether the numbers are exact.
      responses:
        "200":
          description: Done.
          content:
            application/json: {schema: {type: object, required: [total, keyspaces]}}
        default: {$ref: "#/components/responses/Problem"}
  /locks:
    get:
      summary: The first 200 leases of the shards that answer. For administrators.
      responses:
        "200":
          description: Done.
          content:
            application/json: {schema: {type: object, required: [locks, total, shards]}}
        default: {$ref: "#/components/responses/Problem"}
  /access:
    get:
      summary: Users and roles. For administrators.
      responses:
        "200":
          description: Done.
          content:
            application/json: {schema: {type: object, required: [users, roles]}}
        default: {$ref: "#/components/responses/Problem"}
  /tree:
    get:
      summary: Up to 20 keys and folders below a prefix, with their sizes. A folder ends with a slash or a colon. With steps, the size of a large folder is not complete.
      parameters:
      - $ref: "#/components/parameters/keyspace"
      - $ref: "#/components/parameters/prefix"
      - $ref: "#/components/parameters/cursor"
      - $ref: "#/components/parameters/snapshot"
      - $ref: "#/components/parameters/steps"
      responses:
        "200":
          description: Done.
          content:
            application/json: {schema: {type: object, required: [children]}}
        default: {$ref: "#/components/responses/Problem"}
  /tree/size:
    get:
      summary: Keys and bytes below a prefix.
      parameters:
      - $ref: "#/components/parameters/keyspace"
      - $ref: "#/components/parameters/prefix"
      - $ref: "#/components/parameters/cursor"
      - $ref: "#/components/parameters/snapshot"
      - $ref: "#/components/parameters/steps"
      responses:
        "200":
          description: Done.
          content:
            application/json: {schema: {type: object, required: [keys, bytes], properties: {complete: {type: boolean}, cursor: {type: string}}}}
        default: {$ref: "#/components/responses/Problem"}
  /health:
    get:
      summary: Says whether each shard is whole, and what to do.
      responses:
        "200":
          description: Done.
          content:
            application/json: {schema: {type: object, required: [level, nodes, shards, advice]}}
        default: {$ref: "#/components/responses/Problem"}
  /cluster:
    get:
      summary: Nodes, shards and moves.
      responses:
        "200":
          description: Done.
          content:
            application/json: {schema: {type: object, required: [epoch, members, shards, moves]}}
        default: {$ref: "#/components/responses/Problem"}
  /keyspaces:
    get:
      summary: Lists the keyspaces.
      responses:
        "200":
          description: Done.
          content:
            application/json: {schema: {type: object, required: [keyspaces]}}
        default: {$ref: "#/components/responses/Problem"}
  /keyspaces/{name}:
    put:
      summary: Creates a keyspace.
      parameters:
      - $ref: "#/components/parameters/name"
      responses:
        "200":
          description: Done.
          content:
            application/json: {schema: {type: object}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      summary: Drops a keyspace with all its keys.
      parameters:
      - $ref: "#/components/parameters/name"
      responses:
        "200":
          description: Done.
          content:
            application/json: {schema: {type: object}}
        default: {$ref: "#/components/responses/Problem"}
  /drains/{name}:
    put:
      summary: Begins to move all replicas off a node.
      parameters:
      - $ref: "#/components/parameters/name"
      responses:
        "200":
          description: Done.
          content:
            application/json: {schema: {type: object}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      summary: Cancels the drain of a node.
      parameters:
      - $ref: "#/components/parameters/name"
      responses:
        "200":
          description: Done.
          content:
            application/json: {schema: {type: object}}
        default: {$ref: "#/components/responses/Problem"}
components:
  securitySchemes:
    password: {type: http, scheme: basic}
    token: {type: http, scheme: bearer}
  parameters:
    key: {name: key, in: path, required: true, schema: {type: string, minLength: 1}, description: "%XX stands for one byte."}
    name: {name: name, in: path, required: true, schema: {type: string, minLength: 1}, description: "Of the keyspace or node."}
    keyspace: {name: keyspace, in: query, schema: {type: string, default: default}, description: "The keyspace."}
    level: {name: level, in: query, schema: {type: string}, description: "In a STRONG keyspace: linearizable (the default), stale, bounded:MILLISECONDS or session:RECEIPT."}
    pointer: {name: pointer, in: query, schema: {type: string}, description: "Only this part of a JSON value, such as /address/city."}
    fence: {name: fence, in: query, schema: {type: string}, description: "LEASE:TOKEN. Writes only while this lease is held."}
    attach: {name: attach, in: query, schema: {type: boolean}, description: "Delete the key when the lease of the fence ends."}
    token: {name: token, in: query, required: true, schema: {type: integer, minimum: 1}, description: "From the answer that gave you the lease."}
    ttl: {name: ttl, in: query, schema: {type: string}, description: "Seconds, or a duration such as 500ms, 2m, 3h or 4d. none means never to expire; with PUT or PATCH, keep leaves the expiry."}
    prefix: {name: prefix, in: query, schema: {type: string}, description: "Only keys that begin like this."}
    from: {name: from, in: query, schema: {type: string}, description: "The first key."}
    to: {name: to, in: query, schema: {type: string}, description: "Only keys before this one."}
    reverse: {name: reverse, in: query, schema: {type: boolean}, description: "The last key first."}
    limit: {name: limit, in: query, schema: {type: integer, minimum: 1}, description: "A page has 100 entries by default, and at most 1,000."}
    cursor: {name: cursor, in: query, schema: {type: string}, description: "From the page or step before, or from an error."}
    keys_only: {name: keys_only, in: query, schema: {type: boolean}, description: "Leave out the values."}
    snapshot: {name: snapshot, in: query, schema: {type: boolean}, description: "Read one state of the cluster. Counts and sizes do so unless it is false. A range does so only if each page asks for it."}
    steps: {name: steps, in: query, schema: {type: boolean}, description: "Answer after one short step. Until the answer is complete, send the request again with its cursor, and add up the numbers."}
    r: {name: r, in: query, schema: {type: integer, minimum: 1}, description: "In an AVAILABLE keyspace: how many replicas must answer."}
    w: {name: w, in: query, schema: {type: integer, minimum: 1}, description: "In an AVAILABLE keyspace: how many replicas must have the write."}
    Ringhold-Context: {name: Ringhold-Context, in: header, schema: {type: string}, description: "In an AVAILABLE keyspace: from the last answer for this key."}
    If-Match: {name: If-Match, in: header, schema: {type: string}, description: "The version that the key must have, in double quotes."}
    If-None-Match: {name: If-None-Match, in: header, schema: {type: string, enum: ["*"]}, description: "The key must not exist."}
    Idempotency-Key: {name: Idempotency-Key, in: header, schema: {type: string}, description: "A retry with the same key within an hour is applied once. Use any unique text, such as a UUID."}
  responses:
    Problem:
      description: An error. The reasons are those of the gRPC API.
      content:
        application/problem+json:
          schema:
            type: object
            required: [status, reason, detail]
            properties:
              status: {type: integer}
              reason: {type: string}
              detail: {type: string}
              cursor: {type: string, description: The request stopped halfway. Send it again with this cursor to go on.}
              metadata: {type: object, additionalProperties: {type: string}}
  schemas:
    Written:
      type: object
      required: [version, receipt]
      properties:
        version: {type: integer}
        receipt: {type: string}
        existed: {type: boolean, description: Only for a delete.}
        number: {type: integer, description: The result of an increment.}
    Keys:
      type: object
      description: Give one of the two lists.
      additionalProperties: false
      example: {keys: [a, b]}
      properties:
        keys: {type: array, items: {type: string}}
        keys_base64: {type: array, items: {type: string, format: byte}}
    Lease:
      type: object
      required: [token, receipt]
      properties:
        token: {type: integer}
        receipt: {type: string}
    Siblings:
      type: object
      required: [values, context]
      properties:
        values: {type: array, items: {type: object}, description: Each has a value or a value_base64.}
        context: {type: string}
    Page:
      type: object
      required: [entries]
      properties:
        cursor: {type: string, description: Missing on the last page.}
        entries:
          type: array
          items:
            type: object
            required: [version]
            properties:
              key: {type: string}
              key_base64: {type: string, format: byte}
              value: {description: "A string, or the object or array that is stored."}
              value_base64: {type: string, format: byte}
              siblings: {type: array, items: {type: object}, description: The further values of a key in an AVAILABLE keyspace.}
              version: {type: integer}
              expires_at_ms: {type: integer}
              leased: {type: boolean, description: "The key is a lease, or is attached to one."}
    Batch:
      type: object
      required: [operations]
      additionalProperties: false
      example: {operations: [{put: {key: "{ada}/age", value: "36"}}, {delete: {key: "{ada}/old"}}]}
      properties:
        scope: {type: string, enum: [ATOMIC, PER_SHARD], description: "ATOMIC, the default, is a transaction unless all keys have the same {tag}."}
        operations:
          type: array
          minItems: 1
          items:
            type: object
            minProperties: 1
            maxProperties: 1
            additionalProperties: false
            properties:
              put: {$ref: "#/components/schemas/Operation"}
              delete: {$ref: "#/components/schemas/Operation"}
              increment: {$ref: "#/components/schemas/Operation"}
              expire: {$ref: "#/components/schemas/Operation"}
              persist: {$ref: "#/components/schemas/Operation"}
    Operation:
      type: object
      description: Besides a key, a put needs a value, an increment by, and an expire ttl_ms. A delete or a persist takes only a key and if_version.
      additionalProperties: false
      properties:
        key: {type: string}
        key_base64: {type: string, format: byte}
        value: {description: "A string is stored as its UTF-8, anything else as its JSON text."}
        value_base64: {type: string, format: byte}
        by: {type: integer, format: int64}
        if_absent: {type: boolean}
        if_version: {type: integer, minimum: 1}
        ttl_ms: {type: integer, minimum: 1}
    Transaction:
      type: object
      additionalProperties: false
      example: {checks: [{key: a, if_absent: true}], reads: [{key: b}], writes: [{put: {key: a, value: "1"}}, {delete: {key: b}}]}
      properties:
        checks: {type: array, maxItems: 1000, items: {$ref: "#/components/schemas/Check"}}
        reads: {type: array, maxItems: 1000, items: {$ref: "#/components/schemas/Key"}, description: They see the state before the writes.}
        writes:
          type: array
          maxItems: 1000
          items:
            type: object
            minProperties: 1
            maxProperties: 1
            additionalProperties: false
            properties:
              put: {$ref: "#/components/schemas/Put"}
              delete: {$ref: "#/components/schemas/Key"}
              increment: {$ref: "#/components/schemas/Edit"}
              expire: {$ref: "#/components/schemas/Edit"}
              persist: {$ref: "#/components/schemas/Key"}
    Key:
      type: object
      additionalProperties: false
      properties:
        keyspace: {type: string, description: "By default, that of the request."}
        key: {type: string}
        key_base64: {type: string, format: byte}
    Check:
      type: object
      description: Needs a key and exactly one condition.
      additionalProperties: false
      properties:
        keyspace: {type: string}
        key: {type: string}
        key_base64: {type: string, format: byte}
        if_absent: {type: boolean, enum: [true]}
        if_version: {type: integer, minimum: 1}
        if_value: {description: "Compared byte for byte: a string as its UTF-8, anything else as its JSON text."}
        if_value_base64: {type: string, format: byte}
        if_held: {type: integer, minimum: 1, description: The key is a lease with this token.}
        if_count: {type: integer, minimum: 0, maximum: 1000, description: "So many keys exist from key up to, but without, end. All lie within one {tag}."}
        end: {type: string}
        end_base64: {type: string, format: byte}
    Edit:
      type: object
      description: An increment needs by, and its ttl_ms counts only if it creates the key. An expire needs ttl_ms, and takes no by.
      additionalProperties: false
      properties:
        keyspace: {type: string}
        key: {type: string}
        key_base64: {type: string, format: byte}
        by: {type: integer, format: int64}
        ttl_ms: {type: integer, minimum: 1}
    Put:
      type: object
      additionalProperties: false
      properties:
        keyspace: {type: string}
        key: {type: string}
        key_base64: {type: string, format: byte}
        value: {description: "A string is stored as its UTF-8, anything else as its JSON text."}
        value_base64: {type: string, format: byte}
        ttl_ms: {type: integer, minimum: 1}
    Committed:
      type: object
      required: [transaction, reads, versions, existed, receipts]
      properties:
        transaction: {type: string, description: Watchers find it in each of its changes.}
        reads: {type: array, items: {type: object, nullable: true}, description: "One entry for each read, or null if the key did not exist."}
        versions: {type: array, items: {type: integer}, description: One for each write.}
        existed: {type: array, items: {type: boolean}, description: "One for each write: whether the key of a delete existed."}
        receipts: {type: array, items: {type: string}}
    Statement:
      type: object
      required: [statement]
      additionalProperties: false
      example: {statement: SELECT * FROM default LIMIT 10}
      properties:
        statement: {type: string}
        parameters: {type: array, items: {}, description: "One JSON value for each ? in the statement."}
        snapshot: {type: boolean, description: "Whether a SELECT reads one snapshot. By default it does if it aggregates, groups or sorts. Send the same with each call."}
        steps: {type: boolean, description: "Answer after each short step, even if it has no rows."}
        cursor: {type: string}
    Result:
      type: object
      required: [columns, rows, read, changed]
      properties:
        columns: {type: array, items: {type: string}}
        rows: {type: array, items: {type: array, items: {}}}
        read: {type: integer}
        changed: {type: integer}
        complete: {type: boolean, description: "If false, more rows follow, or with steps more work."}
        notices: {type: array, items: {type: string}, description: "Likely mistakes, such as a column that no row has; or that the statement was not atomic."}
        snapshot: {type: boolean, description: "Present if the rows are from a snapshot."}
        cursor: {type: string}
