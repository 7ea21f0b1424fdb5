package io.sampo.storage.model;

/** A geo coordinate in degrees: longitude −180..180, latitude −90..90. */
public record GeoPoint(double lon, double lat) {}
