openapi: 3.0.3
info:
  title: Ringhold
  version: v1
  description: Keys, SQL and the state of the cluster. Any node answers any request. A cluster with TLS needs a password or a token.
servers: [{url: /api/v1}]
security: [{}, {password: []}, {token: []}]
paths:
  /kv/{key}:
    get:
      summary: Reads a value. The ETag is its version.
      parameters:
      - $ref: "#/components/parameters/key"
      - $ref: "#/components/parameters/keyspace"
      - $ref: "#/components/parameters/level"
      - $ref: "#/components/parameters/pointer"
      - $ref: "#/components/parameters/r"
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
      summary: Stores the body as it is.
      parameters:
      - $ref: "#/components/parameters/key"
      - $ref: "#/components/parameters/keyspace"
      - $ref: "#/components/parameters/ttl"
      - $ref: "#/components/parameters/w"
      - $ref: "#/components/parameters/Ringhold-Context"
      - {name: replace, in: query, schema: {type: boolean}, description: "In an AVAILABLE keyspace: supersede all values that the node finds."}
      - $ref: "#/components/parameters/fence"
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
      parameters:
      - $ref: "#/components/parameters/key"
      - $ref: "#/components/parameters/keyspace"
      - $ref: "#/components/parameters/If-Match"
      requestBody:
        required: true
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
      responses:
        "200":
          description: Done.
          content:
            application/json: {schema: {$ref: "#/components/schemas/Page"}}
            application/x-ndjson: {schema: {type: string}}
        default: {$ref: "#/components/responses/Problem"}
  /watch:
    get:
      summary: Streams changes as server-sent events. Try it with curl -N, because this page waits for the end.
      parameters:
      - $ref: "#/components/parameters/keyspace"
      - $ref: "#/components/parameters/prefix"
      - $ref: "#/components/parameters/from"
      - $ref: "#/components/parameters/to"
      - {name: position, in: query, schema: {type: string}, description: The id of the last event that you got.}
      - {name: after, in: query, schema: {type: integer, minimum: 0}, description: "Without a position: begin after this version. Needs a prefix with a whole {tag}."}
      - {name: old_values, in: query, schema: {type: boolean}}
      responses:
        "200":
          description: The data of each event is a JSON list of changes.
          content:
            text/event-stream: {schema: {type: string}}
        default: {$ref: "#/components/responses/Problem"}
  /sql:
    post:
      summary: Runs a statement. If the result has a cursor, send the statement again with it.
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
      responses:
        "200":
          description: Done.
          content:
            application/json: {schema: {type: object, required: [nodes]}}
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
    ttl: {name: ttl, in: query, schema: {type: string}, description: "Seconds, or a duration such as 500ms, 2m, 3h or 4d."}
    prefix: {name: prefix, in: query, schema: {type: string}, description: "Only keys that begin like this."}
    from: {name: from, in: query, schema: {type: string}, description: "The first key."}
    to: {name: to, in: query, schema: {type: string}, description: "Only keys before this one."}
    reverse: {name: reverse, in: query, schema: {type: boolean}, description: "The last key first."}
    limit: {name: limit, in: query, schema: {type: integer, minimum: 1}, description: "A page has 100 entries by default, and at most 1,000."}
    cursor: {name: cursor, in: query, schema: {type: string}, description: "From the page before."}
    keys_only: {name: keys_only, in: query, schema: {type: boolean}, description: "Leave out the values."}
    r: {name: r, in: query, schema: {type: integer, minimum: 1}, description: "In an AVAILABLE keyspace: how many replicas must answer."}
    w: {name: w, in: query, schema: {type: integer, minimum: 1}, description: "In an AVAILABLE keyspace: how many replicas must have the write."}
    Ringhold-Context: {name: Ringhold-Context, in: header, schema: {type: string}, description: "In an AVAILABLE keyspace: from the last answer for this key."}
    If-Match: {name: If-Match, in: header, schema: {type: string}, description: "The version that the key must have, in double quotes."}
    If-None-Match: {name: If-None-Match, in: header, schema: {type: string, enum: ["*"]}, description: "The key must not exist."}
    Idempotency-Key: {name: Idempotency-Key, in: header, schema: {type: string}, description: "A retry with the same key is applied once. Use a UUID of version 7."}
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
              metadata: {type: object, additionalProperties: {type: string}}
  schemas:
    Written:
      type: object
      required: [version, receipt]
      properties:
        version: {type: integer}
        receipt: {type: string}
        existed: {type: boolean, description: Only for a delete.}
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
    Batch:
      type: object
      required: [operations]
      additionalProperties: false
      example: {operations: [{put: {key: "{ada}/age", value: "36"}}, {delete: {key: "{ada}/old"}}]}
      properties:
        scope: {type: string, enum: [ATOMIC, PER_SHARD], description: "ATOMIC, the default, needs the same {tag} in all keys."}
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
    Operation:
      type: object
      description: A put needs a key and a value. A delete takes only a key and if_version.
      additionalProperties: false
      properties:
        key: {type: string}
        key_base64: {type: string, format: byte}
        value: {description: "A string is stored as its UTF-8, anything else as its JSON text."}
        value_base64: {type: string, format: byte}
        if_absent: {type: boolean}
        if_version: {type: integer, minimum: 1}
        ttl_ms: {type: integer, minimum: 1}
    Statement:
      type: object
      required: [statement]
      additionalProperties: false
      example: {statement: SELECT * FROM default LIMIT 10}
      properties:
        statement: {type: string}
        cursor: {type: string}
    Result:
      type: object
      required: [columns, rows, read, changed]
      properties:
        columns: {type: array, items: {type: string}}
        rows: {type: array, items: {type: array, items: {}}}
        read: {type: integer}
        changed: {type: integer}
        cursor: {type: string}
