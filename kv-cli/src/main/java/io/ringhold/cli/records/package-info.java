/// Keys and values as JSON, and the files that they are read from: bytes ([InputFile]), then
/// characters ([InputText]), then objects ([JsonFile]).
@NullMarked
package io.ringhold.cli.records;

import org.jspecify.annotations.NullMarked;
