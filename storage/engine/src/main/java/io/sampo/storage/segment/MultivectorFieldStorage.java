package io.sampo.storage.segment;

import io.sampo.storage.index.graph.GraphBuildParallelLoop;
import io.sampo.storage.io.AppendFile;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.WriteBuffer;
import io.sampo.storage.model.IndexCheck;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.quantization.QuantizedRows;
import io.sampo.storage.quantization.QuantizedVectorFile;
import io.sampo.storage.segment.SegmentFiles.SegmentIo;
import io.sampo.storage.segment.field.VectorField;
import io.sampo.storage.segment.scoring.LazyBinaryQuantizedVectors;
import io.sampo.storage.segment.scoring.QuantizationPolicy;
import io.sampo.storage.segment.scoring.SearchCostModel;
import io.sampo.storage.vector.DenseVectorEncoding;
import io.sampo.storage.vector.MaxSim;
import io.sampo.storage.vector.MultivectorMeanPooling;
import io.sampo.storage.vector.VariableLengthRows;
import io.sampo.storage.vector.VectorLimits;
import io.sampo.storage.vector.VectorRows;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Stores one named multivector of a segment, each point's vectors contiguously. The graph is built
 * on the points' {@linkplain MultivectorMeanPooling mean vectors}.
 */
public final class MultivectorFieldStorage extends GraphIndexedFieldStorage {
  /** Number of mean vectors buffered per file write. */
  private static final int BATCH = 64;

  private final VariableLengthRows store;
  private final DenseVectorEncoding encoding;
  private final long strideBytes;
  private final LazyBinaryQuantizedVectors codes;

  /** The file of mean vectors; {@code null} until a graph is built. */
  private volatile @Nullable AppendFile means;

  /** All rows' vectors, quantized; {@code null} without a graph or without quantization. */
  private volatile @Nullable QuantizedVectorFile quantized;

  MultivectorFieldStorage(SegmentIo place, AppendFile.Opener files, VectorField field) {
    super(field);
    store = SegmentFiles.variableRows(place, files, field);
    encoding = field.encoding();
    strideBytes = encoding.bytes(field.size());
    codes = new LazyBinaryQuantizedVectors(field.size(), field.distance(), this::verifiedVector);
  }

  /** Returns the index of the row's first vector in the concatenation of all multivectors. */
  public int first(int row) {
    return (int) (store.begin(row) / strideBytes);
  }

  /** Returns the 1-bit codes of the vectors of all rows, numbered as by {@link #first}. */
  public LazyBinaryQuantizedVectors codes() {
    return codes;
  }

  private float[] verifiedVector(int number) {
    if (!verifier().coversVectors()) {
      store.content().verify(number * strideBytes, strideBytes);
    }
    return vector(number);
  }

  private float[] vector(int number) {
    var values = new float[field().size()];
    encoding.decode(field().distance(), store.get(number * strideBytes, strideBytes), 0, values);
    return values;
  }

  @Override
  public VectorValue get(int row) {
    int dimension = field().size();
    return new VectorValue.Multi(encoding.decodeAll(store.get(row), dimension), dimension);
  }

  @Override
  void verify(int row) {
    store.verify(row);
  }

  @Override
  public MemorySegment memory(int row) {
    return store.get(row);
  }

  @Override
  public void encode(VectorValue kept, WriteBuffer out) {
    var multi = (VectorValue.Multi) kept;
    int dimension = multi.dimension();
    for (int from = 0; from < multi.flat().length; from += dimension) {
      var one = Arrays.copyOfRange(multi.flat(), from, from + dimension);
      encoding.encode(one, out.reserve(encoding.bytes(dimension)));
    }
  }

  @Override
  VectorWriteBuffer newBatch() {
    return new VariableSizeVectorBuffer(this, store);
  }

  @Override
  public long bytes() {
    return store.content().lengthBytes();
  }

  @Override
  public RowScorer unverifiedScorer(VectorValue query) {
    var maxSim = new MaxSim(field().distance(), encoding, (VectorValue.Multi) query);
    return row -> maxSim.score(store.get(row));
  }

  @Override
  public Map<String, AppendFile> rowFiles() {
    return SegmentFiles.of(field(), store);
  }

  /** Estimates the cost of scoring one row against the query, in nanoseconds. */
  public long rowScoringNanos(VectorValue query) {
    long scoringCostBytes =
        averageBytes() / strideBytes * encoding.scoringCostBytes(field().size());
    int scans = MaxSim.countScans(field().distance(), (VectorValue.Multi) query);
    return SearchCostModel.rows(scans, scoringCostBytes, true);
  }

  @Override
  public Map<String, AppendFile> indexFiles() {
    var files = new HashMap<>(super.indexFiles());
    var file = means;
    if (file != null) {
      files.put(SegmentFiles.means(field()), file);
    }
    var compact = quantized;
    if (compact != null) {
      files.put(SegmentFiles.quantized(field()), compact.file());
    }
    return files;
  }

  /** Adds the rows' offsets, which also locate their quantized vectors. */
  @Override
  Collection<AppendFile> searchedFiles() {
    var files = new ArrayList<>(super.searchedFiles());
    files.add(store.ends());
    return files;
  }

  @Override
  void dropIndex() {
    super.dropIndex();
    quantized = null;
    means = null;
  }

  @Override
  void openIndex(SegmentIo place, SegmentFiles files) {
    var name = SegmentFiles.means(field());
    if (files.extents().containsKey(name)) {
      var file = place.sealed(files).open(name, place.vectorChunkBytes());
      means = file;
      openGraphs(place, files, rows(file));
      if (graph() != null && files.extents().containsKey(SegmentFiles.quantized(field()))) {
        openQuantized(place, files);
      }
    }
  }

  @Override
  IndexCheck buildIndex(IndexBuild build) {
    var place = build.place();
    var indexing = build.indexing();
    if (indexing.graphFor(field(), bytes()) == null) {
      return IndexCheck.NONE;
    }
    var file = place.create(SegmentFiles.means(field()), place.vectorChunkBytes());
    means = file;
    writeMeans(file, build.workers());
    var check = buildGraphs(build, rows(file));
    if (graph() != null && bits(indexing) > 0) {
      quantize(place, bits(indexing), build.workers());
    }
    return check;
  }

  @Override
  public @Nullable QuantizedRows quantized() {
    var file = quantized;
    return file == null ? null : file.rows();
  }

  @Override
  public boolean isOutdated(VectorIndexPolicy indexing) {
    var rows = quantized();
    return super.isOutdated(indexing)
        || (graph() != null && bits(indexing) != (rows == null ? 0 : rows.bits()));
  }

  private int bits(VectorIndexPolicy indexing) {
    return QuantizationPolicy.vectorBits(field(), indexing.quantization(field()));
  }

  private void quantize(SegmentIo io, int bits, GraphBuildParallelLoop workers) {
    var file = io.create(SegmentFiles.quantized(field()), io.vectorChunkBytes());
    try {
      quantized =
          QuantizedVectorFile.write(
              file, field().distance(), bits, first(store.count()), this::vector, workers::check);
    } catch (RuntimeException e) {
      file.close();
      throw e;
    }
  }

  private void openQuantized(SegmentIo io, SegmentFiles files) {
    var name = SegmentFiles.quantized(field());
    var file = io.sealed(files).open(name, io.vectorChunkBytes());
    quantized =
        QuantizedVectorFile.read(file, field().distance(), field().size(), first(store.count()))
            .orElseThrow(
                () -> StorageException.corrupt(io.file(name), 0, "it does not match the vectors"));
  }

  private VectorRows rows(AppendFile file) {
    return new VectorRows(
        file.whole(), field().size(), MultivectorMeanPooling.distance(field().distance()));
  }

  private void writeMeans(AppendFile file, GraphBuildParallelLoop workers) {
    var batch = new WriteBuffer(BATCH * VectorRows.plainBytes(field().size()));
    for (int from = 0; from < store.count(); from += BATCH) {
      workers.check();
      for (int row = from; row < Math.min(store.count(), from + BATCH); row++) {
        batch.putFloats(mean(row));
      }
      batch.drainTo(file);
    }
    file.seal();
  }

  private float[] mean(int row) {
    int dimension = field().size();
    int first = first(row);
    var flat = new float[(first(row + 1) - first) * dimension];
    for (int i = 0; i * dimension < flat.length; i++) {
      System.arraycopy(vector(first + i), 0, flat, i * dimension, dimension);
    }
    var mean = MultivectorMeanPooling.of(flat, dimension, field().distance());
    if (!VectorLimits.isIndexable(flat)) {
      Arrays.fill(mean, Float.NaN); // a normalized mean would let the point into the graph
    }
    return mean;
  }
}
