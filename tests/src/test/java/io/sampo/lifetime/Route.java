package io.sampo.lifetime;

import io.sampo.harness.Request;

/** The routes that steps use. {@code CoverageTest} compares them with the OpenAPI description. */
enum Route {
  CREATE_COLLECTION("PUT /collections/{}"),
  PATCH_COLLECTION("PATCH /collections/{}"),
  DELETE_COLLECTION("DELETE /collections/{}"),
  ALIASES("POST /collections/aliases"),
  CREATE_INDEX("PUT /collections/{}/index"),
  DELETE_INDEX("DELETE /collections/{}/index/{}"),
  CREATE_VECTOR("PUT /collections/{}/vectors/{}"),
  DELETE_VECTOR("DELETE /collections/{}/vectors/{}"),

  UPSERT("PUT /collections/{}/points"),
  DELETE("POST /collections/{}/points/delete"),
  UPDATE_VECTORS("PUT /collections/{}/points/vectors"),
  DELETE_VECTORS("POST /collections/{}/points/vectors/delete"),
  SET_PAYLOAD("POST /collections/{}/points/payload"),
  OVERWRITE_PAYLOAD("PUT /collections/{}/points/payload"),
  DELETE_PAYLOAD("POST /collections/{}/points/payload/delete"),
  CLEAR_PAYLOAD("POST /collections/{}/points/payload/clear"),
  BATCH("POST /collections/{}/points/batch"),

  CREATE_KEY("PUT /collections/{}/shards"),
  LIST_KEYS("GET /collections/{}/shards"),
  DELETE_KEY("POST /collections/{}/shards/delete"),
  SHARD_COMMAND("POST /collections/{}/cluster"),

  CREATE_SNAPSHOT("POST /collections/{}/snapshots"),
  DELETE_SNAPSHOT("DELETE /collections/{}/snapshots/{}"),
  RECOVER_SNAPSHOT("PUT /collections/{}/snapshots/recover"),
  UPLOAD_SNAPSHOT("POST /collections/{}/snapshots/upload"),
  CREATE_SHARD_SNAPSHOT("POST /collections/{}/shards/{}/snapshots"),
  DELETE_SHARD_SNAPSHOT("DELETE /collections/{}/shards/{}/snapshots/{}"),
  RECOVER_SHARD_SNAPSHOT("PUT /collections/{}/shards/{}/snapshots/recover"),
  UPLOAD_SHARD_SNAPSHOT("POST /collections/{}/shards/{}/snapshots/upload"),
  CREATE_BACKUP("POST /backups"),
  VERIFY_BACKUP("POST /backups/{}/verify"),
  RESTORE_BACKUP("POST /backups/{}/restore"),
  DELETE_BACKUP("DELETE /backups/{}"),
  RESTORE_MOMENT("POST /restores"),
  ABORT_RESTORE("DELETE /collections/{}/restore"),
  DELETE_ARCHIVE("DELETE /archives/{}"),
  RESTORE_DELETED("POST /deleted/{}/restore"),
  PURGE_DELETED("DELETE /deleted/{}"),

  INFO("GET /collections/{}"),
  LAYOUT("GET /collections/{}/cluster"),
  LIST_ALIASES("GET /collections/{}/aliases"),
  LAST_RESTORE("GET /collections/{}/restore"),
  ARCHIVES("GET /archives"),
  DELETED("GET /deleted"),

  // The rest read points, and each needs a ReadStep.
  RETRIEVE("POST /collections/{}/points"),
  SCROLL("POST /collections/{}/points/scroll"),
  COUNT("POST /collections/{}/points/count"),
  FACET("POST /collections/{}/facet"),
  QUERY("POST /collections/{}/points/query"),

  // Lives do not use the rest.
  GET_POINT("GET /collections/{}/points/{}"),
  QUERY_BATCH("POST /collections/{}/points/query/batch"),
  QUERY_GROUPS("POST /collections/{}/points/query/groups"),
  MATRIX_PAIRS("POST /collections/{}/points/search/matrix/pairs"),
  MATRIX_OFFSETS("POST /collections/{}/points/search/matrix/offsets"),
  SEARCH("POST /collections/{}/points/search"),
  SEARCH_BATCH("POST /collections/{}/points/search/batch"),
  SEARCH_GROUPS("POST /collections/{}/points/search/groups"),
  RECOMMEND("POST /collections/{}/points/recommend"),
  RECOMMEND_BATCH("POST /collections/{}/points/recommend/batch"),
  RECOMMEND_GROUPS("POST /collections/{}/points/recommend/groups"),
  DISCOVER("POST /collections/{}/points/discover"),
  DISCOVER_BATCH("POST /collections/{}/points/discover/batch");

  private final String template;

  Route(String template) {
    this.template = template;
  }

  /** Returns the method and the path, with {@code {}} for each variable. */
  String template() {
    return template;
  }

  String method() {
    return template.substring(0, template.indexOf(' '));
  }

  /** Returns the route of a request from {@link #at}. */
  static Route of(Request request) {
    return valueOf(request.name());
  }

  Request at(Object... variables) {
    var path = template.substring(template.indexOf(' ') + 1);
    for (var variable : variables) {
      path = path.replaceFirst("\\{}", variable.toString());
    }
    return Request.of(method(), path, "").named(name());
  }
}
