/// The HTTP API. [HttpApi] finds the endpoint of a request, and [ApiExchange] carries it out. An
/// endpoint only translates: to the request layer, and its results back. `openapi.yaml` describes
/// the API.
@NullMarked
package io.ringhold.server.edge.http;

import org.jspecify.annotations.NullMarked;
